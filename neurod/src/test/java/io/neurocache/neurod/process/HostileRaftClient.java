package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.protocol.RandomRequests;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** Valid and invalid operations, with fields at their limits, and invalid frames. */
final class HostileRaftClient extends Traffic {
    /**
     * Matches requests that administer the test's real members, and therefore do not count as
     * attacks.
     */
    private static final Pattern OF_MEMBERS =
            Pattern.compile("\"(member|members|found)\":\\[?[1-3]\\b|\"addMember\"");

    private final Endpoint server;
    private final RandomRequests requests = new RandomRequests(random);

    HostileRaftClient(Endpoint server) {
        this.server = server;
    }

    @Override
    void once() throws IOException {
        try (Socket socket = new Socket(server.host(), server.port())) {
            socket.setSoTimeout(200);
            for (int i = random.nextInt(30); i >= 0; i--) {
                socket.getOutputStream().write(frame(i));
            }
            socket.getInputStream().readNBytes(random.nextInt(5_000));
        } catch (IOException expected) {
            // The server closes connections that send no frames, and replies to some requests late.
            random.nextInt();
        }
    }

    private byte[] frame(int id) {
        byte[] body = requests.next(id).getBytes(UTF_8);
        if (OF_MEMBERS.matcher(new String(body, UTF_8)).find()) {
            body = "{\"id\":1,\"op\":\"status\"}".getBytes(UTF_8);
        }
        if (random.nextInt(50) == 0) {
            random.nextBytes(body);
        }
        int length = random.nextInt(100) == 0 ? random.nextInt() : body.length;
        return ByteBuffer.allocate(4 + body.length).putInt(length).put(body).array();
    }
}
