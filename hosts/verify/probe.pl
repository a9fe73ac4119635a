#!/usr/bin/perl
# probe.pl KIND FAMILY SECONDS ADDRESS PORT WORD…: tries until it succeeds, for SECONDS at most. FAMILY is IPv4 or IPv6.
#   pod … NODE           listen.pl of that node answers there, also to packets of the full size
#   service … [NODE]     listen.pl answers there, from a different node than NODE
#   dns … NAME WANTED    the server there resolves NAME to the address WANTED
#   policy               no TCP connection comes about
# Prints fields separated by tabs: "ok", "failed REASON", "own" (only NODE answers), or "small LARGEST FULL" (sizes of packets).
# Uses only modules of perl-base, which is on every Debian and Ubuntu.
use strict;
use warnings;
use IO::Select;
use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6);

my ($kind, $family_name, $seconds, $address, $port, @words) = @ARGV;

# Sources: ip(7) and ipv6(7), MTU_DISCOVER and MTU; RFC 1035 and RFC 3596, the types A and AAAA
my %families = (
    IPv4 => { domain => AF_INET,  level => 0,  discover => 10, mtu => 14, headers => 28, record => 1 },
    IPv6 => { domain => AF_INET6, level => 41, discover => 23, mtu => 24, headers => 48, record => 28 },
);
my $never_fragment = 2;
my $family = $families{$family_name};
my $reason;

# A Service chooses a pod for each connection. So several are opened at once, and one dead pod does not decide.
my $connections = 8;

sub open_socket {
    my ($type) = @_;
    my $domain = $address =~ /:/ ? AF_INET6 : AF_INET;
    my $packed = inet_pton($domain, $address) // die "'$address' is no address\n";
    socket(my $socket, $domain, $type, 0) or die "no socket: $!\n";
    $socket->blocking(0);
    return $socket if connect($socket, $domain == AF_INET ? pack_sockaddr_in($port, $packed) : pack_sockaddr_in6($port, $packed)) or $!{EINPROGRESS};
    $reason = "$!";
    return;
}

# answers PATIENCE ENOUGH SOCKET…: returns what the sockets receive, up to the first answer for which ENOUGH is true.
sub answers {
    my ($patience, $enough, @sockets) = @_;
    my $select = IO::Select->new(@sockets);
    my @answers;
    while (my ($socket) = $select->can_read($patience)) {
        $select->remove($socket);
        my $length = sysread $socket, my $answer, 65535;
        $reason = "$!" if !defined $length;
        next if !$length;
        push @answers, $answer;
        last if $enough->($answer);
    }
    return @answers;
}

# comes_back SIZE PATIENCE: whether one packet of that size, which must not be fragmented, gets an answer.
sub comes_back {
    my ($size, $patience) = @_;
    my $socket = open_socket(SOCK_DGRAM) or return;
    setsockopt $socket, $family->{level}, $family->{discover}, $never_fragment;
    send $socket, 'x' x ($size - $family->{headers}), 0 or return;
    return scalar answers($patience, sub { 1 }, $socket);
}

# The MTU of the route. It is lower after a router has reported a limit, and then pods work, too.
sub full_size {
    my $socket = open_socket(SOCK_DGRAM) or return 0;
    return unpack 'i', getsockopt $socket, $family->{level}, $family->{mtu};
}

sub largest_size {
    my ($passes, $fails) = ($family->{headers} + 1, @_);
    return 0 if !grep { comes_back($passes, 0.5) } 1 .. 2;
    while ($fails - $passes > 1) {
        my $size = int(($passes + $fails) / 2);
        (comes_back($size, 0.3) ? $passes : $fails) = $size;
    }
    return $passes;
}

sub pod {
    my ($node) = answers(2, sub { 1 }, open_socket(SOCK_STREAM)) or return;
    return ('failed', "the pod on $node answers at its address") if $node ne $words[0];
    my $size = full_size();
    return comes_back($size, 1) ? 'ok' : ('small', $size);
}

sub service {
    my $is_other = sub { $_[0] ne ($words[0] // '') };
    my @nodes = answers(2, $is_other, map { open_socket(SOCK_STREAM) } 1 .. $connections) or return;
    return $is_other->($nodes[-1]) ? 'ok' : 'own';
}

# A single lost packet must not pass for a policy, so several connections are opened.
sub policy {
    my $select = IO::Select->new(map { open_socket(SOCK_STREAM) } 1 .. $connections);
    while (my ($socket) = $select->can_write(2)) {
        return ('failed', "it still connects to $address") if getpeername $socket;
        $select->remove($socket);
    }
    return 'ok';
}

# Source: RFC 1035, section 4.1
sub dns {
    my ($name, $wanted) = @words;
    my $query = pack('n6', 1, 0x0100, 1, 0, 0, 0) . pack('(C/a)*', split(/\./, $name), '') . pack('n2', $family->{record}, 1);
    my $data = pack 'n/a', inet_pton($family->{domain}, $wanted);
    my $is_right = sub { index($_[0], $data, length $query) >= 0 };
    my @sockets = grep { send $_, $query, 0 } map { open_socket(SOCK_DGRAM) } 1 .. $connections;
    my @answers = answers(2, $is_right, @sockets) or return ('failed', "$address: $reason");
    return 'ok' if $is_right->($answers[-1]);
    my $code = unpack('x3 C', $answers[-1]) & 15;
    my %codes = (0 => "without $wanted", 2 => 'SERVFAIL', 3 => 'NXDOMAIN', 5 => 'REFUSED');
    return ('failed', "$address answers " . ($codes{$code} // "with the error $code"));
}

my $attempt = { pod => \&pod, service => \&service, dns => \&dns, policy => \&policy }->{$kind};
my $end = time + $seconds;
my @result;
while (1) {
    $reason = 'no answer';
    @result = eval { $attempt->() };
    @result = ('failed', $@ =~ s/\n//r || $reason) if !@result;
    last if $result[0] eq 'ok' or time >= $end;
    select undef, undef, undef, 0.25;
}
splice @result, 1, 0, largest_size($result[1]) if $result[0] eq 'small';
print join("\t", @result), "\n";
