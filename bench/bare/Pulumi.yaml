name: bare
description: Registers as many resources as the program that it is compared with; none of them does anything
runtime:
  name: nodejs
  options:
    typescript: false
    nodeargs: --require ../../package/loadTypeScript.js
