package io.neurocache.neuroctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which node neuroctl uses when no option names one. */
@Tag("long")
class NodeChoiceIT {
    private static final long RUNNING = ProcessHandle.current().pid();

    /** This is above the highest process ID of any supported system. */
    private static final long STOPPED = 999_999_999;

    @TempDir Path folder;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void useOwnState() {
        environment.put("XDG_STATE_HOME", folder.toString());
    }

    private Settings settings() throws IOException {
        return new Settings(new GlobalOptions(), environment, "20s");
    }

    /** Registers a node. Nodes with higher edge ports get later start times. */
    private void register(int edge, int raft, long process) throws IOException {
        Path data = Files.createDirectories(folder.resolve("data-" + edge));
        Files.writeString(data.resolve("lock"), process + "\n");
        Files.writeString(data.resolve("address"), "127.0.0.1:" + edge);
        Files.writeString(data.resolve("bound"), "127.0.0.1:" + edge + ",127.0.0.1:" + raft);
        Path token = Files.writeString(data.resolve("local-token"), "nc_" + edge);
        Files.setLastModifiedTime(token, FileTime.fromMillis(edge * 1000L));
        Path links = Files.createDirectories(folder.resolve("neurocache/nodes"));
        Files.createSymbolicLink(links.resolve("n" + edge), data);
    }

    private String token(String host, int port) throws IOException {
        return settings()
                .token(Endpoint.parse(host + ":" + port), new InetSocketAddress(host, port));
    }

    @Test
    void prefersTheDefaultPortToTheNewestNode() throws IOException {
        register(8089, 7000, STOPPED);
        assertEquals(List.of(), settings().urls());
        register(8081, 7001, RUNNING);
        register(8082, 7002, RUNNING);
        assertEquals(List.of("127.0.0.1:8082"), settings().urls());
        register(8080, 7000, RUNNING);
        assertEquals(List.of("127.0.0.1:8080"), settings().urls());
    }

    @Test
    void theTokenOfARunningNodeGoesOnlyToItsAddress() throws IOException {
        register(8081, 7001, RUNNING);
        assertEquals("nc_8081", token("127.0.0.1", 8081));
        assertEquals("", token("127.0.0.2", 8081));
        assertEquals("", token("127.0.0.1", 8080));
    }

    @Test
    void ignoresAWorldWritableDirectory() throws IOException {
        register(8081, 7001, RUNNING);
        Files.setPosixFilePermissions(
                folder.resolve("data-8081"), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertEquals(List.of(), settings().urls());
    }

    @Test
    void ignoresAProcessNewerThanTheLock() throws IOException {
        register(8081, 7001, RUNNING);
        Files.setLastModifiedTime(folder.resolve("data-8081/lock"), FileTime.fromMillis(0));
        assertEquals(List.of(), settings().urls());
    }

    @Test
    void withholdsTheTokenFromEdgesNamedByAnUnverifiedPort() throws IOException {
        settings().checkEdgeOfMember("127.0.0.1:6666");
        environment.put("NEURO_TOKEN", "secret");
        assertThrows(CommandException.class, () -> settings().checkEdgeOfMember("127.0.0.1:6666"));
        environment.put("NEURO_ENDPOINTS", "127.0.0.1:7002");
        settings().checkEdgeOfMember("127.0.0.1:6666");
        assertThrows(
                CommandException.class,
                () -> settings().checkEdgeOfMember("http://127.0.0.1:6666"));
    }

    @Test
    void nodeStartingMidCommandDoesNotMakeThePortTrusted() throws IOException {
        environment.put("NEURO_TOKEN", "secret");
        Settings ofCommand = settings();
        register(8081, 7001, RUNNING);
        assertThrows(CommandException.class, () -> ofCommand.checkEdgeOfMember("127.0.0.1:6666"));
    }

    @Test
    void explicitChoiceOverridesARunningNode() throws IOException {
        register(8081, 7001, RUNNING);
        environment.put("NEURO_DATA_DIR", folder.resolve("none").toString());
        assertEquals(List.of(), settings().urls());
        environment.remove("NEURO_DATA_DIR");
        environment.put("NEURO_ENDPOINTS", "127.0.0.1:7002");
        assertEquals(List.of(), settings().urls());
    }

    @Test
    void usesTheDefaultEdgeIfListingMembersIsDenied() throws IOException {
        Reply denial = new Reply.Failed(ErrorCode.UNAUTHORIZED, "this needs a credential");
        try (FakeServer raft = new FakeServer(_ -> Optional.of(denial))) {
            ClientConfig config =
                    new ClientConfig(List.of(raft.endpoint()), Duration.ofSeconds(20));
            assertEquals(List.of("127.0.0.1:8080"), edgeChoices(config));
            for (String setting : List.of("NEURO_ENDPOINTS", "NEURO_TOKEN", "NEURO_DATA_DIR")) {
                environment.put(setting, raft.endpoint().toString());
                assertThrows(RaftClientException.class, () -> edgeChoices(config), setting);
                environment.remove(setting);
            }
        }
    }

    private List<String> edgeChoices(ClientConfig config) throws IOException {
        try (RaftClient client = new RaftClient(config)) {
            Output out = new Output(OutputStream.nullOutputStream());
            return new Io(
                            InputStream.nullInputStream(),
                            out,
                            System.err,
                            Io.Terminals.NONE,
                            Color.NEVER,
                            settings(),
                            config,
                            client,
                            "")
                    .edgeChoices();
        }
    }
}
