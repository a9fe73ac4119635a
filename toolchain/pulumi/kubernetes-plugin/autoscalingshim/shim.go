// Package v2beta2 stands in for an API version that Kubernetes has removed. github.com/fluxcd/pkg/ssa names these two
// types in a function that the provider never calls, and the provider does not compile with a newer ssa.
package v2beta2

import v2 "k8s.io/api/autoscaling/v2"

// HorizontalPodAutoscaler is no alias, because a type switch has a case for each version.
type HorizontalPodAutoscaler struct{ v2.HorizontalPodAutoscaler }

// MetricSpec is the type of its metrics.
type MetricSpec = v2.MetricSpec
