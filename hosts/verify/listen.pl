#!/usr/bin/perl
# listen.pl NAME PORT ADDRESS…: sends NAME to each TCP client, and returns each UDP datagram, until it is stopped.
# Uses only modules of perl-base, which is on every Debian and Ubuntu.
use strict;
use warnings;
use IO::Select;
use IO::Socket::IP;

$SIG{PIPE} = 'IGNORE';
my ($name, $port, @addresses) = @ARGV;
my $select = IO::Select->new;

# TCP is last, because pod.sh waits for it.
for my $kind ([Proto => 'udp'], [Proto => 'tcp', Listen => 1024]) {
    for my $address (@addresses) {
        my $socket = IO::Socket::IP->new(LocalHost => $address, LocalPort => $port, @$kind) or die "$address: $@\n";
        $socket->blocking(0);
        $select->add($socket);
    }
}

while (1) {
    for my $socket ($select->can_read) {
        if ($socket->socktype == SOCK_STREAM) {
            my $client = $socket->accept or next;
            syswrite $client, $name;
        } else {
            my $from = recv($socket, my $data, 65535, 0) // next;
            send $socket, $data, 0, $from;
        }
    }
}
