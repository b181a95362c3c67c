package io.neurocache.edge.http.address;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressFileTest {
    private static AddressFile read(String text) throws IOException {
        return AddressFile.parse("list", text);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, true",
        "192.0.2.8, false",
        "10.0.0.0, true",
        "10.255.255.255, true",
        "11.0.0.0, false",
        "198.51.100.4, false",
        "198.51.100.9, true",
        "2001:db8:ffff::1, true",
        "2001:db9::, false",
        "::a00:1, false"
    })
    void readsAListAsPeopleSaveIt(String address, boolean isListed) throws IOException {
        AddressFile list =
                read(
                        "\ufeff# Bans\r\n 192.0.2.7\t\r\n\r\n10.1.2.3/8 ; SBL1\r\n"
                                + "198.51.100.5 - 198.51.100.9\r2001:DB8::/32;");
        assertThat(list.contains(InetAddress.ofLiteral(address))).isEqualTo(isListed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret",
                "deny 10.0.0.1;",
                "10.0.0.1,10.0.0.2",
                "10.0.0.9-10.0.0.1",
                "10.0.0.1-::1"
            })
    void anInvalidLineIsNamedButNotQuoted(String line) {
        assertThatThrownBy(() -> read("# Bans\n" + line))
                .hasMessageStartingWith("line 2 of ")
                .hasMessageNotContaining(line);
    }

    @Test
    void utf16IsRefusedWithTheCause() {
        var wide = new String("\ufeff10.0.0.1\r\n".getBytes(UTF_16LE), UTF_8);
        assertThatThrownBy(() -> read(wide)).hasMessageContaining("UTF-16");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void agreesWithItsRangesHoweverTheyOverlap(long seed) throws IOException {
        var random = new Random(seed);
        List<AddressRange> ranges =
                Stream.generate(() -> address(random))
                        .map(first -> {
                            int bits = first.getAddress().length * Byte.SIZE;
                            return new AddressRange(
                                    first,
                                    bits - random.nextInt(random.nextInt(20) == 0 ? bits : 5));
                        })
                        .limit(12)
                        .toList();
        AddressFile list = read(String.join("\n", ranges.stream().map(Object::toString).toList()));
        assertThat(Stream.generate(() -> address(random)).limit(2000))
                .allMatch(each -> list.contains(each) == Addresses.anyContains(ranges, each));
    }

    /** Returns an address near the bits at which a signed comparison would go wrong. */
    private static InetAddress address(Random random) {
        return InetAddress.ofLiteral(
                random.nextBoolean()
                        ? "%d.0.0.%d".formatted(127 + random.nextInt(2), random.nextInt(64))
                        : "%x::%x:0:0:%x"
                                .formatted(
                                        0x7fff + random.nextInt(2),
                                        0x7fff + random.nextInt(2),
                                        random.nextInt(32)));
    }

    @Test
    void holdsTheRangesOfACountry() throws IOException {
        List<String> lines =
                IntStream.range(0, 200_000)
                        .mapToObj(n ->
                                (1 + (n >> 15))
                                        + "."
                                        + (n >> 7 & 255)
                                        + "."
                                        + (n & 127) * 2
                                        + ".0/24")
                        .toList();
        AddressFile list = read(String.join("\n", lines.reversed()));
        assertThat(list.contains(InetAddress.ofLiteral("5.17.6.200"))).isTrue();
        assertThat(list.contains(InetAddress.ofLiteral("5.17.7.200"))).isFalse();
    }
}
