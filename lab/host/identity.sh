#!/usr/bin/env bash
# Sourced: a host's name, the addresses of the others, and keys. The lab's first `up` creates them, and they stay the same.

place_identity() { # HOST ROOT
  echo "$1" >"$2/etc/hostname"
  cp "$LAB_FOLDER/etc-hosts" "$2/etc/hosts"
  install -m 600 "$LAB_FOLDER/keys/$1" "$2/etc/ssh/ssh_host_ed25519_key"
  install -m 644 "$LAB_FOLDER/keys/$1.pub" "$2/etc/ssh/ssh_host_ed25519_key.pub"
  install -m 600 "$LAB_FOLDER/id_ed25519.pub" "$2/root/.ssh/authorized_keys"
  install -m 600 -o 1000 -g 1000 "$LAB_FOLDER/id_ed25519.pub" "$2/home/lab/.ssh/authorized_keys"
}
