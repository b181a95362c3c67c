package io.neurocache.neurod.training;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Publishes a prediction model: stores it in the cache with a PUT to this node's edge, then writes
 * its name to the key-value store, which activates it on all nodes.
 */
public final class ModelPublisher {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final String CACHE_CONTROL = "max-age=31536000";

    private final Supplier<InetSocketAddress> edge;
    private final Path token;
    private final ClusterAccess cluster;

    /**
     * Creates a publisher.
     *
     * @param edge returns the address of the edge once it listens
     * @param token the file with the access token
     */
    public ModelPublisher(Supplier<InetSocketAddress> edge, Path token, ClusterAccess cluster) {
        this.edge = edge;
        this.token = token;
        this.cluster = cluster;
    }

    /**
     * Publishes a model. Blocks.
     *
     * @throws IOException if it could not be confirmed that the model is stored and active
     */
    public void publish(byte[] model) throws IOException, InterruptedException {
        ModelFile.parse(model);
        String name = ModelFile.name(model);
        store(ModelNames.cacheKey(name), model);
        // The name is written last, so that the object exists when a node reads it.
        ByteString value = ByteString.utf8(name);
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(1);
        cluster.sendToLeader(
                id -> new KvRequest.Put(id, ModelNames.ACTIVE_KEY, value, WriteId.NONE),
                replies::offer);
        Reply reply = replies.poll(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (!(reply instanceof Reply.Written)) {
            throw new IOException("the cluster did not confirm the model " + name);
        }
    }

    private void store(String key, byte[] model) throws IOException {
        URI uri = URI.create("http://" + authority(edge.get()) + "/cache/" + key);
        HttpURLConnection put = (HttpURLConnection) uri.toURL().openConnection();
        try {
            put.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
            put.setReadTimeout((int) RESPONSE_TIMEOUT.toMillis());
            put.setRequestMethod("PUT");
            put.setDoOutput(true);
            put.setFixedLengthStreamingMode(model.length);
            put.setRequestProperty("Content-Type", "application/octet-stream");
            put.setRequestProperty("Cache-Control", CACHE_CONTROL);
            String secret = Files.readString(token, US_ASCII).strip();
            put.setRequestProperty("Authorization", "Bearer " + secret);
            try (OutputStream out = put.getOutputStream()) {
                out.write(model);
            }
            int status = put.getResponseCode();
            if (status != HttpURLConnection.HTTP_CREATED
                    && status != HttpURLConnection.HTTP_ACCEPTED
                    && status != HttpURLConnection.HTTP_NO_CONTENT) {
                throw new IOException("the edge did not store the model: HTTP status " + status);
            }
        } finally {
            put.disconnect();
        }
    }

    private static String authority(InetSocketAddress at) {
        InetAddress address = at.getAddress();
        String host = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
        return (host.contains(":") ? '[' + host + ']' : host) + ':' + at.getPort();
    }
}
