package io.neurocache.edge.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.handler.access.SocketTables.Ends;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the kernel's tables are read, with tables that list other users than the tester. */
class SocketTablesTest {
    private static final String CLIENT = "0100007F:C350";
    private static final String SERVER = "0100007F:1F90";

    @TempDir Path process;

    @BeforeEach
    void runAsAnOrdinaryUser() throws IOException {
        assumeTrue(ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN));
        Files.createDirectory(process.resolve("net"));
        runAs(1000);
    }

    private void runAs(int user) throws IOException {
        Files.writeString(
                process.resolve("status"),
                "Name:\tjava\nUid:\t7\t%1$d\t%1$d\t%1$d\nGid:\t33\t33\t33\t33\n".formatted(user));
    }

    private static String row(String local, String remote, String state, long user) {
        return "  12: %s %s %s 00000000:00000000 00:00000000 00000000 %5d        0 1113 1"
                .formatted(local, remote, state, user);
    }

    private void list(String table, String... rows) throws IOException {
        String heading = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when\n";
        Files.writeString(process.resolve("net/" + table), heading + String.join("\n", rows));
    }

    private SocketOwner ownerAt(String literal) throws IOException {
        InetAddress address = InetAddress.ofLiteral(literal);
        var ends =
                new Ends(
                        new InetSocketAddress(address, 50_000),
                        new InetSocketAddress(address, 8080));
        return new SocketTables(process).ownersOf(List.of(ends)).get(ends);
    }

    @ParameterizedTest
    @CsvSource({
        "01, 1000, TRUSTED",
        "01, 0, TRUSTED",
        "01, 33, OTHER_USER",
        "01, 7, OTHER_USER",
        "01, 10000, OTHER_USER",
        "01, 4294967294, OTHER_USER",
        "04, 0, CLOSED",
        "05, 0, CLOSED",
        "05, 1000, CLOSED",
        "06, 0, CLOSED"
    })
    void onlyAnEstablishedSocketOfTheNodesUserOrOfRootIsTrusted(
            String state, long user, SocketOwner expected) throws IOException {
        list("tcp", row(CLIENT, SERVER, state, user));
        assertThat(ownerAt("127.0.0.1")).isEqualTo(expected);
    }

    @Test
    void neitherTheNodesEndNorASimilarSocketStandsInForTheClient() throws IOException {
        list(
                "tcp",
                row(SERVER, CLIENT, "01", 1000),
                row("0200007F:C350", SERVER, "01", 0),
                row(CLIENT, "0200007F:1F90", "01", 0),
                row(CLIENT, "0100007F:1B58", "01", 0));
        assertThat(ownerAt("127.0.0.1")).isEqualTo(SocketOwner.CLOSED);
    }

    @Test
    void ipv6AndMappedAddressesAreToldApart() throws IOException {
        String ipv6 = "00000000000000000000000001000000";
        String mapped = "0000000000000000FFFF00000100007F";
        list("tcp");
        list(
                "tcp6",
                row(ipv6 + ":C350", ipv6 + ":1F90", "01", 1000),
                row(mapped + ":C350", mapped + ":1F90", "01", 33));
        assertThat(ownerAt("::1")).isEqualTo(SocketOwner.TRUSTED);
        assertThat(ownerAt("127.0.0.1")).isEqualTo(SocketOwner.OTHER_USER);
    }

    @ParameterizedTest
    @CsvSource({"0 0 4294967295, TRUSTED", "0 100000 65536, OTHER_USER"})
    void usersOutsideTheNamespaceDoNotPassForANodeThatRunsAsNobody(String map, SocketOwner expected)
            throws IOException {
        runAs(65_534);
        Files.writeString(process.resolve("uid_map"), "   " + map + "\n");
        list("tcp", row(CLIENT, SERVER, "01", 65_534));
        assertThat(ownerAt("127.0.0.1")).isEqualTo(expected);
    }

    @Test
    void missingTablesAreAnError() {
        assertThatIOException().isThrownBy(() -> ownerAt("127.0.0.1"));
    }
}
