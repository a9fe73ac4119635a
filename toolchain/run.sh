#!/bin/sh
# run.sh FILE [ARGUMENT...]: runs the TypeScript file of an npm script, after install.mjs has provided the packages.
# `exec` leaves no process in between, and looks for tsx and Node.js only after the installation.
node toolchain/install.mjs && exec tsx "$@"
