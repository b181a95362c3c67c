# Makes a file from nginx-tests send its HTTP/3 requests to a node. The file's nginx instance becomes the
# node's origin, and listens on TCP instead of QUIC.
package BehindNode;

use strict;
use warnings;
no warnings 'redefine';

use Test::Nginx;
use Test::Nginx::HTTP3;

# The node provides HTTP/3, so cases should run regardless of nginx's version and modules.
*Test::Nginx::has_module = sub ($) { $_[1] !~ /=dynamic|^perl/ };
*Test::Nginx::has_version = sub ($) { 1 };

my $write = \&Test::Nginx::write_file_expand;
*Test::Nginx::write_file_expand = sub ($$) {
    my ($test, $name, $text) = @_;
    $text =~ s/%%PORT_8980_UDP%% quic/$ENV{ORIGIN_PORT}/g;
    $text =~ s/_UDP%% quic/%%/g;
    return $write->($test, $name, $text);
};

*Test::Nginx::HTTP3::port = sub { $ENV{NODE_PORT} };

# The client ignores the server's SETTINGS frame, so it has to be told that the node allows no dynamic QPACK table.
my $connect = \&Test::Nginx::HTTP3::new;
*Test::Nginx::HTTP3::new = sub {
    my ($class, $port, %options) = @_;
    return $connect->($class, $port, %options, capacity => '0 but true');
};

# The client crashes if a session ticket is retransmitted after it has been parsed. These files need no tickets.
*Test::Nginx::HTTP3::parse_tls_nst = sub { };

# Some cases wait only 0.2 seconds for a response, which is not enough on a busy machine. Some also assume that the
# body arrives in a single DATA frame, so consecutive frames are joined.
my $read = \&Test::Nginx::HTTP3::read;
*Test::Nginx::HTTP3::read = sub {
    my ($client) = @_;
    my @frames;
    for my $frame (@{$read->(@_, wait => 5)}) {
        my $last = $client->{previous}{$frame->{sid} // ''};
        if ($frame->{type} eq 'DATA' && $last && $last->{type} eq 'DATA') {
            $last->{data} .= $frame->{data};
            $last->{length} += $frame->{length};
            $last->{flags} = $frame->{flags};
        } else {
            push @frames, $client->{previous}{$frame->{sid} // ''} = $frame;
        }
    }
    return \@frames;
};

# The client would keep waiting for a response after the node has rejected the request.
my $is_pending = \&Test::Nginx::HTTP3::test_fin;
*Test::Nginx::HTTP3::test_fin = sub {
    my ($frame) = @_;
    return $is_pending->(@_) unless $frame->{type} =~ /^(RESET_STREAM|CONNECTION_CLOSE)$/;
    print "received $frame->{type}, code ", $frame->{code} // $frame->{error}, "\n";
    return 0;
};

# The client adds a full byte of padding to a byte-aligned Huffman string, which is invalid (RFC 7541, section 5.2).
my $huffman = \&Test::Nginx::HTTP3::huff;
*Test::Nginx::HTTP3::huff = sub {
    my $bits = length join '', @{Test::Nginx::HTTP3::huff_code()}{split //, $_[0]};
    return substr $huffman->(@_), 0, int(($bits + 7) / 8);
};

# The client sends a whole request body in one datagram, which may be larger than the node accepts.
my $send = \&Test::Nginx::HTTP3::raw_write;
*Test::Nginx::HTTP3::raw_write = sub {
    my ($client, $bytes) = @_;
    my $max_bytes = 1100;
    my @frames = length($bytes) > $max_bytes ? @{Test::Nginx::HTTP3::parse_frames($bytes)} : ();
    return $send->(@_) if !@frames || grep { $_->{type} ne 'STREAM' } @frames;
    for my $frame (@frames) {
        for (my $start = 0; $start <= $frame->{length}; $start += $max_bytes) {
            my $part = substr $frame->{payload}, $start, $max_bytes;
            my $type = $frame->{fin} && length($part) < $max_bytes ? 0x0f : 0x0e;
            my @header = ($type, $frame->{id}, $frame->{offset} + $start, length $part);
            $send->($client, join('', map { Test::Nginx::HTTP3::build_int($_) } @header) . $part);
        }
    }
};

1;
