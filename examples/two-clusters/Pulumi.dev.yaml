config:
  two-clusters:north:
    loadBalancers: [{name: lb, host: 192.0.2.10}]
    masters:
      - {name: m1, host: 192.0.2.11}
      - {name: m2, host: 192.0.2.12}
      - {name: m3, host: 192.0.2.13}
  two-clusters:south:
    loadBalancers: [{name: lb, host: 198.51.100.10}]
    masters:
      - {name: m1, host: 198.51.100.11}
