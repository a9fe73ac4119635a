#!/usr/bin/env bash
# vm HOST: runs a virtual machine for one boot, in the network namespace of the bridge. Only supervise.sh calls it.
# To the rest of the lab it looks like the init of another host: it obeys the same signals, and has the same exit statuses.
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/cgroups.sh"
source "$(dirname "${BASH_SOURCE[0]}")/network.sh"
host=$1
folder=$(host_folder "$host")
console=$folder/run/console.log
monitor=$folder/run/monitor
trap 'exit "$init_failed"' ERR

kernel_options=(
  root=/dev/vda rootfstype=ext4 rw console=ttyS0 quiet
  # On a busy machine, the usual time limits of the kernel and of systemd would end the boot.
  no_timer_check systemd.default_device_timeout_sec=900 systemd.default_timeout_start_sec=900
  # These spare the emulator work. With fixed addresses, it translates each program only once.
  mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests
  # Each switch between processes empties the emulator's caches, and Go's programs sleep for microseconds.
  highres=off preempt=none noautogroup
  systemd.ssh_auto=no systemd.mask=modprobe@drm.service 'modprobe.blacklist=lpc_ich,pcspkr,psmouse'
)

# A CPU with more vector instructions is no faster when it is emulated. Flushes need not reach the machine's disk:
# what QEMU has written outlasts QEMU.
start_qemu() {
  setpriv --pdeathsig KILL qemu-system-x86_64 -nodefaults -no-user-config -display none -no-reboot \
    -accel tcg -machine q35,sata=off,smbus=off -cpu qemu64,-svm -smp 2 -m 4G \
    -kernel "$(echo "$folder"/rootfs/boot/vmlinuz-*)" -initrd "$folder/rootfs/boot/lab-initrd" -append "${kernel_options[*]}" \
    -drive "file=$folder/disk.img,format=raw,if=virtio,cache=unsafe" \
    -drive "file=$folder/shelf.img,format=raw,if=virtio,readonly=on" \
    -netdev "tap,id=lab,ifname=$host,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=lab,romfile=,mac=$(mac_of "$(<"$folder/address")")" \
    -device virtio-rng-pci -serial "file:$console" -monitor "pipe:$monitor" &
  qemu=$!
}

# After `cut` the cable stays unplugged.
plug_in_tap() {
  ip tuntap add "$host" mode tap
  ip link set "$host" master br0
  [[ -e $folder/run/cut ]] || ip link set "$host" up
}

# Presses the power button again and again, because a system that is still booting does not notice it.
wait_for_qemu() {
  while [[ -e /proc/$qemu ]]; do
    [[ $button == released ]] || echo system_powerdown 1<>"$monitor.in"
    sleep 1
  done
  wait "$qemu"
}

button=released
trap 'button=pressed' RTMIN+4
join_cgroup "$lab_cgroup/$host"
cat /proc/sys/kernel/random/uuid >"$folder/run/boot_id" # its time is that of the boot
echo $$ >"$folder/run/init.pid"
setpriv --pdeathsig KILL unshare --mount "$LAB_FOLDER/scripts/vm-disks.sh" "$host"
plug_in_tap
[[ -p $monitor.in ]] || mkfifo "$monitor.in"
: >"$monitor.out"
start_qemu
wait_for_qemu || exit

# QEMU ends in the same way after a reboot and a power-off. The kernel says which it was; "Rebooting" follows a panic.
if [[ $button == released ]] && grep -qE 'reboot: Restarting system|Rebooting in [0-9]+ seconds' "$console"; then
  exit "$rebooted"
fi
exit "$powered_off"
