# shellcheck shell=bash
# Finds open TCP ports without a connection that their programs would see. OpenSSH and MySQL block clients that connect and say
# nothing.

[[ -v lib_probe ]] && return
readonly lib_probe=1

# answering_among ADDRESSES: prints those that answer a SYN. Takes a second. kube-proxy drops the packets to a NodePort with
# `externalTrafficPolicy: Local` if the node has no pod for it.
# With TCP_DEFER_ACCEPT, Linux holds the last packet of the handshake back, and SO_LINGER sends a reset in its place.
# Source: Linux, tcp_rcv_synsent_state_process in net/ipv4/tcp_input.c
answering_among() {
  # shellcheck disable=SC2016,SC2086  # Perl's variables; one word for each address
  perl -MSocket=:all -e '
    my @probes = map { fork // die or probe($_) } @ARGV;
    sleep 1;
    kill KILL => @probes;
    1 while wait > 0;

    sub probe {
      my ($host, $port) = $_[0] =~ /^\[?(.*?)\]?:(\d+)$/;
      my (undef, @places) = getaddrinfo($host, $port, { socktype => SOCK_STREAM });
      for my $place (@places) {
        socket(my $socket, $place->{family}, SOCK_STREAM, 0) or next;
        setsockopt($socket, IPPROTO_TCP, TCP_DEFER_ACCEPT, 1);
        setsockopt($socket, SOL_SOCKET, SO_LINGER, pack("ii", 1, 0));
        connect($socket, $place->{addr}) or next;
        close $socket;
        print "$_[0]\n";
        last;
      }
      exit;
    }' $1
}

# is_silent IP PORT: a machine that is on accepts a connection or refuses it, however busy its programs are.
is_silent() {
  local words
  words=$(LC_ALL=C timeout 1 bash -c ": >/dev/tcp/$1/$2" 2>&1) && return 1
  [[ -z $words || $words == *'No route to host'* ]]
}
