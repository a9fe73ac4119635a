# shellcheck shell=bash
# What the steps have set up on this host. The record is open while a step may write settings, and takes up what changes in that
# time. `status` compares it with the present settings, and so finds what other people or programs have changed.

[[ -v lib_record ]] && return
readonly lib_record=1
. "$STEP_LIB/core/disk.sh"
. "$STEP_LIB/core/own-tools.sh"

# Lines "SETTING<tab>VALUE". settings-before exists while the record is open, and has the settings of that time's beginning.
readonly recorded=/var/lib/kubeadm-ha/settings recorded_before=/var/lib/kubeadm-ha/settings-before
# In memory, where they wait for the next step if the disk is full.
readonly unsaved_before=/run/kubeadm-ha/unsaved-before unsaved_after=/run/kubeadm-ha/unsaved-after
# Has a copy of each recorded file, below its whole path. `repair` restores them (recorded-settings.sh).
readonly recorded_files=/var/lib/kubeadm-ha/settings-files

# file_digest FILE: prints its value in the record, or "none" if it is missing.
file_digest() {
  case $1 in
    */nginx.conf) [ -e "$1" ] && sed 's/ down;/;/' "$1" | sha256sum ;;
    *) [ -e "$1" ] && sha256sum <"$1" ;;
  esac | cut -d' ' -f1 | grep . || echo none
}

# Prints the present settings: digests of files, servers in kubeconfigs, kernel settings, and sizes and times of programs.
# Certificates that are renewed are not among them, nor the backends that the health check marks as down.
present_settings() {
  local folder=/etc/kubernetes program
  { # much of this is missing on most hosts
    set +e +o pipefail
    find $folder/{manifests,files} $folder/pki/{ca.crt,front-proxy-ca.crt,sa.pub,etcd/ca.crt} \
      /etc/containerd/{config,kubeadm-ha}.toml /etc/{modules-load.d/kubeadm-ha,sysctl.d/90-kubeadm-ha,kubeadm-ha/{keepalived,forward}}.conf \
      /etc/kubeadm-ha/virtual-ip-peers /etc/systemd/system/{kubelet.service.d,kubeadm-ha-*.{service,timer}} \
      /var/lib/kubelet/{config.yaml,kubeadm-flags.env} -type f -exec sha256sum {} + | awk '{ print $2 "\t" $1 }'
    xargs --no-run-if-empty --delimiter '\n' sha256sum </var/lib/kubeadm-ha/registry-cas | awk '{ print $2 "\t" $1 }'
    if [ -e /etc/kubeadm-ha/nginx.conf ]; then printf '%s\t%s\n' /etc/kubeadm-ha/nginx.conf "$(file_digest /etc/kubeadm-ha/nginx.conf)"; fi
    grep -H '^ *server:' $folder/{admin,controller-manager,kubelet,scheduler,super-admin}.conf | sed 's/: *server: */\t/'
    grep -H . /proc/sys/net/{ipv4/ip_forward,bridge/bridge-nf-call-iptables} | tr : '\t'
    if grep -q '^net.ipv6' /etc/sysctl.d/90-kubeadm-ha.conf; then grep -H . /proc/sys/net/ipv6/conf/all/forwarding | tr : '\t'; fi
    for program in kubeadm kubectl kubelet; do stat --dereference --printf '%n\t%s %Y\n' "$(first_on_path "$program")"; done
    true
  } 2>/dev/null | sort
}

# A link has lost its target if the host has rebooted with a full disk.
is_record_open() { [[ -e $recorded_before || -L $recorded_before ]]; }

# Does nothing on a new host: a step that only looks leaves no files there.
begin_record() {
  rm -f "$unsaved_after"
  [ -d "${recorded%/*}" ] && ! is_record_open || return 0
  present_settings >"$unsaved_before"
  { cp "$unsaved_before" "$recorded_before.tmp" && put_marker "$recorded_before"; } 2>/dev/null \
    || ln -s "$unsaved_before" "$recorded_before" || forget_record # a short link needs no block of the disk
}

# Records what has changed since begin_record. Other differences stay visible. If this fails, the record stays open.
end_record() {
  [ -d "${recorded%/*}" ] || return 0
  [ -s "$unsaved_after" ] || present_settings >"$unsaved_after"
  if is_record_open || [ ! -s "$recorded" ]; then
    # A file that a power loss has emptied would look like an edit.
    { grep -vxFf "$recorded_before" "$unsaved_after" | cut -f1 | grep -v ^/proc/ | xargs --no-run-if-empty sync --data; } 2>/dev/null || true
    updated_record >"$recorded.new" && mv -f "$recorded.new" "$recorded" || return 1
  fi
  copy_recorded_files 2>/dev/null || true # only a repair would miss them
  rm -f "$recorded_before" "$unsaved_before" "$unsaved_after"
}

# Records what the step has written so far, so that no interruption leaves a doubt about it.
save_record() {
  is_record_open || return 0
  end_record || true
  begin_record
}

updated_record() {
  if [[ -s $recorded && -s $recorded_before ]]; then
    awk -F '\t' '
      FILENAME == ARGV[1] { before[$1] = $2; next }
      FILENAME == ARGV[2] { now[$1] = $2; next }
      { recorded[$1] = $2 }
      END {
        for (setting in before) if (!(setting in now)) delete recorded[setting]
        for (setting in now) if (now[setting] != before[setting]) recorded[setting] = now[setting]
        for (setting in recorded) print setting "\t" recorded[setting]
      }' "$recorded_before" "$unsaved_after" "$recorded"
  else
    cat "$unsaved_after"
  fi
}

# A file that was changed by hand keeps its copy. Only the values of files are digests.
copy_recorded_files() {
  local action file
  install -d -m 0700 "$recorded_files"
  (cd "$recorded_files" && find . -type f -exec sha256sum {} +) | awk '
    FILENAME == ARGV[1] { now[$1] = $2; next }
    FILENAME == ARGV[2] { recorded[$1] = $2; next }
    { copy[substr($2, 2)] = $1 }
    END {
      for (file in copy) if (!(file in recorded)) print "remove", file
      for (file in recorded) if (length(recorded[file]) == 64 && now[file] == recorded[file] && copy[file] != now[file]) print "copy", file
    }' "$unsaved_after" "$recorded" - | while read -r action file; do
    if [ "$action" = copy ]; then cp --dereference --preserve=mode --parents "$file" "$recorded_files"; else rm -f "$recorded_files$file"; fi
  done
}

# Without a record, the next step makes a new one. This is better than a wrong one.
forget_record() { rm -rf "$recorded_files" "$recorded" "$recorded".* "$recorded_before" "$recorded_before".*; }

# Prints "changed SETTING", "missing SETTING" or "new SETTING" for each difference from the record. Prints nothing while
# the record is open, or if there is none yet.
changes_by_hand() {
  [ -s "$recorded" ] && ! is_record_open || return 0
  present_settings | awk -F '\t' '
    FILENAME == ARGV[1] { recorded[$1] = $2; next }
    !($1 in recorded) { print "new " $1 }
    ($1 in recorded) && recorded[$1] != $2 { print "changed " $1 }
    { delete recorded[$1] }
    END { for (setting in recorded) print "missing " setting }' "$recorded" - | sort
}
