package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers from a lost majority with the commands of the guide. */
class LostMajoritySlowIT {
    private static final String COMMAND = "neuroctl snapshot restore ";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ByteString KEY = ByteString.utf8("config/shop");
    private static final ByteString VALUE = ByteString.utf8("v1");

    @TempDir Path folder;

    @Test
    void documentedCommandsRestoreTheKeys() throws Exception {
        Path backup = folder.resolve("backup.snap");
        Path survivor;
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            try (RaftClient client = cluster.client(TIMEOUT)) {
                client.put(KEY, VALUE);
            }
            int leaderIndex = cluster.awaitLeader();
            String leader = cluster.endpoints().get(leaderIndex).toString();
            survivor = folder.resolve("node-" + (leaderIndex + 1));
            // A snapshot needs a credential, which neuroctl finds in the node's data directory.
            neuroctl(
                    Map.of("NEURO_DATA_DIR", survivor.toString()),
                    "snapshot save " + backup + " --endpoints " + leader);
        }
        List<String> commands =
                Files.readAllLines(MarkdownFiles.PROJECT.resolve("docs/reference/cluster.md"))
                        .stream()
                        .map(String::strip)
                        .filter(line -> line.startsWith(COMMAND))
                        .toList();
        assertEquals(2, commands.size(), "from a backup, and from a survivor");
        for (String command : commands) {
            Path restored = folder.resolve("restored-" + commands.indexOf(command));
            String output =
                    neuroctl(
                            Map.of(),
                            command.substring("neuroctl ".length())
                                    .replace("/var/lib/neurocache.old", survivor.toString())
                                    .replace("/var/lib/neurocache", restored.toString())
                                    .replace("backup.snap", backup.toString()));
            for (String warning :
                    List.of("only one node", "valid again", "uploaded objects are lost")) {
                assertThat(output).contains(warning);
            }
            assertServesTheKeys(restored);
        }
    }

    private static void assertServesTheKeys(Path data) throws Exception {
        try (NeurodProcess node = NeurodProcess.start(data)) {
            Endpoint endpoint = new Endpoint("127.0.0.1", node.raftPort());
            try (RaftClient client = new RaftClient(new ClientConfig(List.of(endpoint), TIMEOUT))) {
                assertEquals(
                        VALUE,
                        client.get(KEY, Consistency.LINEARIZABLE)
                                .map(Reply.Found::value)
                                .orElseThrow());
            }
            node.stop();
        }
    }

    private static String neuroctl(Map<String, String> environment, String arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "io.neurocache.neuroctl.Neuroctl"));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = Subprocess.builder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), arguments + "\n" + output);
        return output;
    }
}
