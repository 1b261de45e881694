# The endpoint of the hook. It prints the body of each request. Perl is the only such language in a minimal Debian.
use strict;
use warnings;
use IO::Socket::INET;

$| = 1;
my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1:8080', Listen => 16, ReuseAddr => 1) or die $!;
while (my $connection = $listener->accept) {
    my $length = 0;
    while (my $header = <$connection>) {
        last if $header eq "\r\n";
        $length = $1 if $header =~ /^content-length: (\d+)/i;
    }
    read($connection, my $body, $length);
    print "$body\n";
    print $connection "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
}
