package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A well-behaved client that reads pages, uploads objects, purges and uses the key-value store. It
 * expects every request to succeed.
 */
final class OrdinaryClient extends Traffic {
    private static final int PAGES = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final NeurodProcess node;
    private final RaftClient keys;

    OrdinaryClient(NeurodProcess node, List<Endpoint> endpoints) {
        this.node = node;
        this.keys = new RaftClient(new ClientConfig(endpoints, TIMEOUT));
    }

    /** Serves the site that this client reads. Each page's body is derived from its path. */
    static void answer(Conversation.Request request, Conversation with) throws IOException {
        String body = body(request.target());
        with.send(
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=2\r\nETag: \"1\"\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + (request.method().equals("HEAD") ? "" : body));
    }

    private static String body(String path) {
        return path.repeat(1 + Math.floorMod(path.hashCode(), 997));
    }

    @Override
    void once() throws Exception {
        String page = "/good/" + random.nextInt(PAGES);
        expect(page, node.get(page), 200, body(page));
        switch (random.nextInt(8)) {
            case 0 -> {
                String object = "/cache/good/mine-" + node.port() + "-" + random.nextInt(100);
                HttpResponse<byte[]> put = node.put(object, object.getBytes(UTF_8));
                check(put.statusCode() / 100 == 2, "PUT " + object, put);
                // If an abusive client has purged everything, the object comes from the healthy
                // origin instead.
                HttpResponse<byte[]> got = node.get(object);
                check(got.statusCode() == 200, "GET " + object, got);
            }
            case 1 -> {
                HttpResponse<byte[]> purged = node.post("/purge", "{\"tags\":[\"mine\"]}");
                check(purged.statusCode() == 200, "purge", purged);
            }
            case 2 -> {
                ByteString key = ByteString.utf8("ordinary/" + node.port());
                ByteString value = ByteString.utf8(String.valueOf(count()));
                keys.put(key, value);
                Optional<Reply.Found> found = keys.get(key, Consistency.LINEARIZABLE);
                if (!found.map(Reply.Found::value).filter(value::equals).isPresent()) {
                    throw new AssertionError("a value that was written is not read: " + found);
                }
            }
            default -> {}
        }
    }

    private static void expect(String what, HttpResponse<byte[]> got, int status, String body) {
        check(got.statusCode() == status && new String(got.body(), UTF_8).equals(body), what, got);
    }

    private static void check(boolean holds, String what, HttpResponse<byte[]> got) {
        if (!holds) {
            String text = new String(got.body(), UTF_8);
            throw new AssertionError(
                    what
                            + ": "
                            + got.statusCode()
                            + " "
                            + text.substring(0, Math.min(200, text.length())));
        }
    }

    @Override
    public void close() throws IOException {
        keys.close();
    }
}
