package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Io;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the output and errors of the {@code dns} command. A test in neurod loads the output into
 * gdnsd.
 */
@Tag("long")
class DnsIT {
    @TempDir Path folder;

    private static Reply.Member member(int id, String edge, String zone) {
        return new Reply.Member(id, "h:" + id, edge, Reply.MemberKind.VOTER, false, zone);
    }

    private String dns(int exitCode, String options, Reply.Member... members) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Neuroctl neuroctl =
                TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(out, true, UTF_8),
                        Io.Terminals.NONE,
                        Map.of("XDG_CONFIG_HOME", folder.toString()));
        try (FakeServer server =
                new FakeServer(_ -> Optional.of(new Reply.Members(List.of(members))))) {
            List<String> line = new ArrayList<>(List.of(("dns " + options).split(" ")));
            line.add("--endpoints=" + server.endpoint());
            assertEquals(exitCode, neuroctl.run(line), () -> out.toString(UTF_8));
        }
        return out.toString(UTF_8);
    }

    @Test
    void oneZoneNeedsNoDatabase() throws IOException {
        String config =
                dns(
                        0,
                        "--address 2=192.0.2.2,2001:db8::2",
                        member(1, "192.0.2.1:8080", ""),
                        member(2, "10.0.0.2:8080", ""));
        assertThat(config).contains("addrs_v4 => [ 192.0.2.1, 192.0.2.2 ]");
        assertThat(config).contains("addrs_v6 => [ 2001:db8:0:0:0:0:0:2 ]");
        assertThat(config).doesNotContain("geoip2_db");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--at a=1,1 --at b=2,2|specify --geoip",
                "--geoip f --at a=1,1|for each zone",
                "--geoip f --at a=1,1 --at b=91,2|--at b requires a latitude",
                "--address 3=192.0.2.3|there is no node with ID [3]",
                "--address 2=|empty host"
            })
    void incompleteOptionsAreRejected(String options, String message) throws IOException {
        String error =
                dns(2, options, member(1, "192.0.2.1:8080", "a"), member(2, "192.0.2.2:8080", "b"));
        assertThat(error).contains(message);
    }

    @Test
    void aZoneHasOnePortForChecks() throws IOException {
        String error =
                dns(1, "", member(1, "192.0.2.1:8080", "a"), member(2, "192.0.2.2:8081", "a"));
        assertThat(error).contains("[8080, 8081]");
    }
}
