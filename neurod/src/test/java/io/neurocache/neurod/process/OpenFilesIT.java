package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node under the low open file limit that many shells have by default. */
class OpenFilesIT {
    @TempDir Path folder;

    @Test
    @Tag("long")
    void idleConnectionsDoNotExhaustFileDescriptors() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
        List<SocketChannel> idle = new ArrayList<>();
        try (NeurodProcess node =
                NeurodProcess.launchWith(
                        List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"),
                        "--edge-listen=127.0.0.1:0",
                        "--raft-listen=127.0.0.1:0",
                        "--raft-secret-file=" + secret,
                        "--data-dir=" + folder.resolve("data"),
                        "--slab-size=8m")) {
            node.awaitReady();
            for (int i = 0; i < 600; i++) {
                for (int port : List.of(node.raftPort(), node.port())) {
                    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                    idle.add(SocketChannel.open(address));
                }
            }
            assertEquals(200, node.get("/health").statusCode());
            try (Stream<Path> files = Files.list(Path.of("/proc", "" + node.pid(), "fd"))) {
                long open = files.count();
                assertTrue(open < 600, open + " files are open, and origins may need 294 more");
            }
            assertThat(node.log()).doesNotContain("Too many open files");
        } finally {
            for (SocketChannel channel : idle) {
                channel.close();
            }
        }
    }
}
