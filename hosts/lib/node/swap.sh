# shellcheck shell=bash
# Swap, with which kubelet does not start by default: what switches it on at a boot, and the setting `swap: disable`.
# Source: systemd.swap(5), fstab(5), https://kubernetes.io/docs/concepts/cluster-administration/swap-memory-management/

[[ -v lib_swap ]] && return
readonly lib_swap=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/say.sh"

readonly swap_drop_in=/etc/systemd/system/kubelet.service.d/30-kubeadm-ha-swap.conf
# Services that call swapon themselves. Their packages: zram-tools, zram-config, dphys-swapfile.
readonly swap_services='zramswap.service zram-config.service dphys-swapfile.service'

swap_is_on() { [ "$(wc -l </proc/swaps)" -gt 1 ]; }

disables_swap() { [ "${SWAP:-}" = disable ]; }

# Prints the MiB of swap in use that would not fit into the available memory.
swap_beyond_memory() {
  awk '{ kib[$1] = $2 } END { over = kib["SwapTotal:"] - kib["SwapFree:"] - kib["MemAvailable:"]; if (over > 0) printf "%.0f\n", over / 1024 + 0.5 }' /proc/meminfo
}

is_masked() { [ "$(readlink "/etc/systemd/system/$1")" = /dev/null ]; }

# switched_off_at_boot PARAMETER: checks whether the kernel's command line sets it to false.
switched_off_at_boot() { grep -qsE "(^| )$1=(0|no|false|off)( |$)" /proc/cmdline; }

# Prints a line for each thing that switches swap on at the next boot.
swap_at_boot() {
  if ! is_masked swap.target; then
    swap_of_fstab
    swap_of_partition_table
    swap_of_zram_generator
  fi
  swap_of_units
}

# Prints "LINE DEVICE" for each swap entry that a boot uses.
fstab_swap_entries() {
  [ -e /etc/fstab ] || return 0
  awk '
    { sub(/\r$/, "") }
    $1 !~ /^#/ && $3 == "swap" {
      auto = 1
      count = split($4, options, ",")
      for (i = 1; i <= count; i++) if (options[i] ~ /^(no)?auto$/) auto = options[i] == "auto"
      if (auto) print NR, $1
    }' /etc/fstab
}

swap_of_fstab() {
  local number device path
  ! switched_off_at_boot systemd.swap || return 0
  while read -r number device; do
    path=${device//\"/} && path=${path//\\040/ }
    [[ $path != /* || $path == /dev/* || -e $path ]] || continue # a deleted file; a device may appear at a boot
    if [[ $path =~ ^([A-Z]+)=(.*) ]]; then path=/dev/disk/by-${BASH_REMATCH[1],,}/${BASH_REMATCH[2]}; fi
    is_masked "$(systemd-escape --path --suffix=swap -- "$path" 2>/dev/null)" || echo "$device in line $number of /etc/fstab"
  done < <(fstab_swap_entries)
}

# systemd uses the root disk's swap partition once fstab has no swap. Its generator knows the rules, and writes only to
# the folders that it is given. Source: systemd-gpt-auto-generator(8), systemd.generator(7)
swap_of_partition_table() {
  local generator=/usr/lib/systemd/system-generators/systemd-gpt-auto-generator folder link
  local override=/etc/systemd/system-generators/${generator##*/}
  [ -x "$generator" ] && [ ! -e "$override" ] && folder=$(mktemp -d) || return 0
  SYSTEMD_LOG_TARGET=null "$generator" "$folder" "$folder" "$folder" &>/dev/null || true
  for link in "$folder"/swap.target.wants/*.swap; do
    [ ! -L "$link" ] || is_masked "${link##*/}" || echo "the swap partition $(sed -n 's/^What=//p' "$link"), which systemd finds without fstab"
  done
  rm -rf "$folder"
}

# This generator creates devices, so only its last output is read. Source: zram-generator(8)
swap_of_zram_generator() {
  local link
  for link in /run/systemd/generator/swap.target.wants/dev-zram*.swap; do
    [ ! -L "$link" ] || is_masked "${link##*/}" || echo "${link##*/} of zram-generator"
  done
}

swap_of_units() {
  local link unit
  for link in /etc/systemd/system/*.{wants,requires}/* /usr/lib/systemd/system/*.{wants,requires}/*.swap; do
    unit=${link##*/}
    [[ -e $link && ($unit == *.swap || " $swap_services " == *" $unit "*) ]] || continue
    if [[ $link == */swap.target.*/* ]] && is_masked swap.target; then continue; fi
    is_masked "$unit" || echo "the unit $unit"
  done | sort -u
}

# Restarts nothing. Without the setting, swap is the user's again, but is not switched on: kubelet might not start.
set_up_swap() {
  if disables_swap; then
    keep_swap_off
    ! swap_is_on || switch_swap_off
  else
    remove_swap_drop_in
  fi
}

remove_swap_drop_in() {
  [ -e "$swap_drop_in" ] || return 0
  rm -f "$swap_drop_in"
  run systemctl daemon-reload
}

# The mask is for fstab and the generators. The drop-in is for everything else, such as a cloud's agent.
keep_swap_off() {
  comment_out_fstab_swap
  mkdir -p "$(dirname "$swap_drop_in")"
  printf '[Unit]\nAfter=%s\n\n[Service]\nExecStartPre=-/sbin/swapoff --all\n' "$swap_services" >"$swap_drop_in.tmp"
  chmod 0600 "$swap_drop_in.tmp" # as restrict_files leaves it
  put_marker "$swap_drop_in"
  run systemctl mask swap.target || die "swap.target could not be masked" "move /etc/systemd/system/swap.target away if it is a file"
}

# Changes no other byte, and keeps owner, mode and a link. A host with half an fstab would not boot.
comment_out_fstab_swap() {
  local script file copy=/etc/fstab.before-kubeadm-ha
  script=$(fstab_swap_entries | awk '{ print $1 "s/^/#kubeadm-ha: /" }')
  [ -n "$script" ] || return 0
  file=$(readlink -f /etc/fstab)
  if [ ! -e "$copy" ]; then
    cp --archive "$file" "$copy.tmp"
    put_marker "$copy"
  fi
  cp --archive "$file" "$file.tmp"
  sed "$script" "$file" >"$file.tmp"
  sync --data "$file.tmp"
  run mv -f "$file.tmp" "$file" || die "/etc/fstab could not be changed" "make it writable, or comment out its swap yourself"
  say "has commented out the swap in /etc/fstab; the original is $copy"
}

switch_swap_off() {
  say "switches swap off"
  run swapoff --all || true # it also fails for an entry of fstab whose device is missing
  ! swap_is_on || die "swap could not be switched off" "free some memory on this host, then run 'pulumi up' again"
}
