#!/usr/bin/env bash
# pull-plug HOST: simulates a power loss. Drops data that has no place on the disk yet, because the machine's kernel
# would still write it, then kills all processes. Files with no data on the disk are empty afterwards.
# This loses data only on a file system that reports delayed allocation (ext4, XFS).
# shellcheck source-path=SCRIPTDIR
source "$(dirname "${BASH_SOURCE[0]}")/names.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cgroups.sh"
folder=$(host_folder "$1")

# Lists recently changed files. The kernel writes data after half a minute; a busy disk may take longer.
recent_files() { find "$folder"/{upper,data} -type f -size +0 -cmin -5 -print0; }

# Reads the output of filefrag. Prints the files of which every extent is "delalloc", one on each line.
unwritten() {
  awk '
    function tell() { if (extents > 0 && extents == delayed) print path }
    /^File size of / { tell(); path = $0; sub(/^File size of /, "", path); sub(/ is [0-9]+ \(.*/, "", path); extents = delayed = 0 }
    /^ +[0-9]+: / { extents++; if (/delalloc/) delayed++ }
    END { tell() }'
}

lose_unwritten() {
  recent_files | { xargs -0 --no-run-if-empty filefrag -v 2>/dev/null || true; } | unwritten | tr '\n' '\0' \
    | xargs -0 --no-run-if-empty truncate --size=0
}

# Drops the data while all processes are frozen, because running ones would write more. This must happen before the
# kill: after that the overlay is unmounted, which writes all data to the disk.
freeze "$lab_cgroup/$1"
is_vm "$1" || lose_unwritten # a virtual machine loses its own page cache
processes_in "$lab_cgroup/$1" | xargs --no-run-if-empty kill -KILL 2>/dev/null || true
thaw "$lab_cgroup/$1"
