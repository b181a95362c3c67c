package io.neurocache.cluster.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.raft.server.MemberAddress;
import io.neurocache.testing.TestTimeouts;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A connection that the network has dropped silently looks like an idle one. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class SilentPeerIT {
    private static final String HELLO =
            "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"test\",\"from\":2,\"to\":1,\"directory\":3}";

    @TempDir Path directory;

    @Test
    void reconnectsIfAPeerDoesNotReply() throws IOException {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Servers servers = new Servers(directory, 1)) {
            peer.setSoTimeout(TestTimeouts.MILLIS);
            List<MemberAddress> members =
                    List.of(
                            new MemberAddress(1, "127.0.0.1", 0, ""),
                            new MemberAddress(2, "127.0.0.1", peer.getLocalPort(), ""));
            servers.configure(config -> Configs.withMembers(config, "test", members));
            servers.start(1);
            try (Socket silent = peer.accept()) {
                silent.setSoTimeout(TestTimeouts.MILLIS);
                DataOutputStream out = new DataOutputStream(silent.getOutputStream());
                out.writeInt(HELLO.length());
                out.write(HELLO.getBytes(US_ASCII));
                // Returns when the server closes the connection.
                silent.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            peer.accept().close();
        }
    }
}
