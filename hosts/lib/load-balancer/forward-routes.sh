# shellcheck shell=bash
# Lets nginx use other nodes without a reload, which would leave its former workers behind until their connections end.
# nginx passes each connection of an application port on to itself, through a Unix socket. Each socket leads to one node, and
# symbolic links choose the sockets:
#
#   port → link slot-N → socket first-NODE → the node. If that fails:
#          link after-NODE → socket second-OTHER → another node. If that fails, too:
#          socket any → all nodes in turn
#
# The functions read lines "PORT ADDRESS NAME RANK". A higher rank is better.

[[ -v lib_forward_routes ]] && return
readonly lib_forward_routes=1

# Not among the other files of the service, because nginx's workers must be able to enter it.
readonly forward_routes=/run/kubeadm-ha-forward-routes
# Enough to share the connections evenly among any few of the nodes.
readonly slots_per_node=6

# Adds an ID to each line. A node's address may be too long for the path of a socket.
with_node_ids() {
  # shellcheck disable=SC2016  # Perl's variables
  perl -lane 'my $id = 0; $id = ($id * 257 + $_) % 1099511627689 for unpack "C*", $F[1]; print "$_ $id" unless $seen{"@F[0, 1]"}++'
}

# routed_conf FILE: prints that configuration with the sockets in place of its servers. It does not depend on the ranks.
routed_conf() {
  with_node_ids | awk -v folder="$forward_routes" -v slots="$slots_per_node" '
    function socket(name) { return "unix:" folder "/" name }
    function server(place, options) { return "        server " place " max_fails=0" options ";\n" }
    function listener(name, servers, node) {
      return "\n    upstream " name " {\n        server 127.0.0.1:1 down;\n" servers "    }\n" \
        "    server { listen " socket(name) "; proxy_pass " name "; } # " node "\n"
    }
    FILENAME == "-" {
      for (i = 0; i < slots; i++) entries[$1] = entries[$1] server(socket($1 "-slot-" count[$1]++))
      all[$1] = all[$1] server($2)
      listeners = listeners listener($1 "-first-" $5, server($2) server(socket($1 "-after-" $5), " backup"), $3) \
        listener($1 "-second-" $5, server($2) server(socket($1 "-any"), " backup"), $3)
      next
    }
    $1 == "upstream" { port = substr($2, length("port-") + 1) }
    $1 == "server" && $3 ~ /^max_fails/ { next }
    $1 == "}" && port {
      printf "%s%s", entries[port], server(socket(port "-any"), " backup")
      listeners = listeners listener(port "-any", all[port], "any node")
      port = ""
    }
    $1 ~ /^proxy_/ && $1 !~ /^proxy_(pass|protocol)$/ && !inherited[$1]++ { settings = settings "\n" substr($0, 5) }
    $0 == "stream {" { in_stream = 1 }
    $0 == "}" && in_stream { printf "%s\n%s", settings, listeners }
    { print }' - "$1"
}

# Prints "LINK SOCKET". The slots lead to the best nodes of their port. After one of these comes another, or else the next best.
wanted_links() {
  with_node_ids | sort -k1,1n -k4,4nr -k5,5n | awk -v slots="$slots_per_node" '
    !count[$1] { top[$1] = $4 }
    { id[$1, count[$1]++] = $5; best[$1] += ($4 == top[$1]) }
    END {
      for (port in count) {
        for (i = 0; i < slots * count[port]; i++) print port "-slot-" i, port "-first-" id[port, i % best[port]]
        for (i = 0; i < count[port]; i++) {
          other = best[port] > 1 ? (i + 1) % best[port] : (i == 0)
          print port "-after-" id[port, i], (other < count[port] ? port "-second-" id[port, other] : port "-any")
        }
      }
    }'
}

# Each link changes in one step. ln(1) would take a process for each.
link_routes() {
  install -d -m 0755 "$forward_routes"
  # shellcheck disable=SC2016  # Perl's variables
  wanted_links | perl -e '
    chdir shift or die "$!\n";
    my %wanted = map { split } <STDIN>;
    for my $link (grep { readlink ne $wanted{$_} } keys %wanted) {
      symlink($wanted{$link}, ".$$") && rename(".$$", $link) or die "$link: $!\n";
    }
    unlink grep { -l && !$wanted{$_} } glob "*"' "$forward_routes"
}
