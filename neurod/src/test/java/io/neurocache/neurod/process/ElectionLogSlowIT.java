package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the log messages while the nodes of a new cluster start one by one. */
class ElectionLogSlowIT {
    @TempDir Path folder;

    @Test
    void logsMissingPeersAndThenTheElection() throws Exception {
        int portOfTwo = FreePorts.next();
        Files.writeString(
                folder.resolve("nodes.yaml"),
                """
                nodes:
                  - { id: 1, raft: "127.0.0.1:%d" }
                  - { id: 2, raft: "127.0.0.1:%d" }
                  - { id: 3, raft: "127.0.0.1:%d", role: joins }
                """
                        .formatted(FreePorts.next(), portOfTwo, FreePorts.next()));
        String forTwo = "is waiting for n2 at 127.0.0.1:" + portOfTwo;

        try (NeurodProcess one = start(1);
                NeurodProcess three = start(3)) {
            awaitLine(
                    one, ".* INFO .* n1 t0 " + forTwo + ": the first election requires all voters");
            awaitLine(three, ".* INFO .* n3 t0 is waiting to be added to the cluster");
            assertEquals(1, one.log().lines().filter(line -> line.contains(forTwo)).count());

            try (NeurodProcess two = start(2)) {
                for (NeurodProcess voter : new NeurodProcess[] {one, two}) {
                    awaitLine(voter, ".* DEBUG .* n\\d t\\d+ requests a vote from n\\d");
                    awaitLine(voter, ".* DEBUG .* n\\d t\\d+ grants its vote to n\\d");
                    awaitLine(voter, ".* n\\d t\\d+ (became leader|follows n\\d)");
                }
                awaitLine(one, ".* members changed at index [1-9].*");
                two.kill();
            }
            awaitLine(one, ".* " + forTwo + ": an election requires a majority of the voters");
        }
    }

    private NeurodProcess start(int id) throws IOException {
        return NeurodProcess.start(
                folder.resolve("node-" + id),
                "--id",
                Integer.toString(id),
                "--config",
                folder.resolve("nodes.yaml").toString(),
                "--slab-size",
                "8m",
                "--log-level",
                "info,raft=debug");
    }

    private static void awaitLine(NeurodProcess node, String regex) {
        node.await(() -> node.log().lines().anyMatch(line -> line.matches(regex)), regex);
    }
}
