package io.neurocache.neurod.cluster.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Small texts in the replicated key-value store that only the nodes of the cluster can read or
 * write, because they are sealed with the cluster's secret. Otherwise anyone with access to the
 * log, a snapshot or the Raft port could take the private keys or pass challenges.
 *
 * <p>All methods but {@link #find} and {@link #setSecret} block.
 */
final class SealedStore {
    private static final String PREFIX = "neurocache/acme/";

    private final ClusterStore store;
    private volatile @Nullable SharedSecret secret;

    /**
     * A stored text.
     *
     * @param content the sealed form, by which {@link #replace} recognizes it
     * @param text empty if it is absent, or if it was sealed with another secret
     * @param isCurrent false if it was sealed with a secret that is being replaced
     */
    record Stored(Content content, String text, boolean isCurrent) {
        boolean isUnreadable() {
            return text.isEmpty() && content instanceof Content.Value;
        }
    }

    SealedStore(ClusterAccess cluster) {
        this.store = new ClusterStore(cluster);
    }

    void setSecret(SharedSecret secret) {
        this.secret = secret;
    }

    /**
     * Reads the text in this node's copy, which may be slightly out of date.
     *
     * @param callback runs once, on the Raft server's event loop; gets an empty text if there is
     *     none
     */
    void find(String name, Consumer<String> callback) {
        String key = PREFIX + name;
        store.cluster()
                .readValue(
                        ByteString.utf8(key),
                        found ->
                                callback.accept(
                                        found.map(content -> open(key, content).text())
                                                .orElse("")));
    }

    /** Reads this node's copy, which may be slightly out of date. */
    Stored read(String name) throws IOException, InterruptedException {
        return open(PREFIX + name, store.read(PREFIX + name));
    }

    /**
     * Reads this node's copy, and seals it again while the secret is being replaced. Otherwise it
     * would be lost with the old secret.
     */
    Stored readAndRenew(String name) throws IOException, InterruptedException {
        Stored stored = read(name);
        return !stored.isCurrent() && replace(name, stored.content(), stored.text())
                ? read(name)
                : stored;
    }

    private Stored open(String key, Content content) {
        SharedSecret current = secret;
        Optional<SharedSecret.Opened> opened =
                current != null && content instanceof Content.Value(ByteString sealed)
                        ? current.open(key, sealed.array())
                        : Optional.empty();
        return opened.map(it -> new Stored(content, new String(it.value(), UTF_8), it.isCurrent()))
                .orElse(new Stored(content, "", true));
    }

    private ByteString seal(String key, String text) throws IOException {
        SharedSecret current = secret;
        if (current == null) {
            throw new IOException("there is no secret to seal certificates with");
        }
        return ByteString.wrap(current.seal(key, text.getBytes(UTF_8)));
    }

    void write(String name, String text) throws IOException, InterruptedException {
        store.write(PREFIX + name, seal(PREFIX + name, text));
    }

    boolean replace(String name, Content expected, String text)
            throws IOException, InterruptedException {
        return store.replace(PREFIX + name, expected, seal(PREFIX + name, text));
    }

    void delete(String name) throws IOException, InterruptedException {
        store.delete(PREFIX + name);
    }

    /** Writes a value, and returns when all edges have it. */
    void publish(String name, String text) throws IOException, InterruptedException {
        write(name, text);
        store.awaitEdges();
    }
}
