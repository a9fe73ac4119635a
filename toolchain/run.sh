#!/bin/sh
# run.sh FILE [ARGUMENT...]: runs the TypeScript file of an npm script, after install.mjs has provided the packages.
# `exec` leaves no process in between, and looks for tsx and Node.js only after the installation.
# This file has no empty line and ends with a comment, so that it also runs before install.mjs has removed each CR.
node toolchain/install.mjs && exec tsx "$@" # a CR here is harmless
