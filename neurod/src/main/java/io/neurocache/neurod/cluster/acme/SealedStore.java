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
 * Stores short strings in the replicated key-value store, sealed (encrypted and authenticated) with
 * the cluster's secret so that only the cluster's nodes can read or write them. Without sealing,
 * anyone with access to the Raft log, a snapshot or the Raft port could steal private keys or
 * complete ACME challenges.
 *
 * <p>All methods except {@link #find} and {@link #setSecret} block.
 */
final class SealedStore {
    private static final String PREFIX = "neurocache/acme/";

    private final ClusterStore store;
    private volatile @Nullable SharedSecret secret;

    /**
     * A value that was read from the store.
     *
     * @param content the sealed value, to be passed to {@link #replace} as the expected content
     * @param text the plaintext, or an empty string if the value is absent or was sealed with an
     *     unknown secret
     * @param isCurrent false if the value was sealed with an old secret that is being rotated out
     */
    record Stored(Content content, String text, boolean isCurrent) {
        static final Stored ABSENT = new Stored(new Content.Absent(), "", true);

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
     * Asynchronously reads a value from this node's replica, which may be slightly out of date.
     *
     * @param callback called once on Raft's event loop with the plaintext, or with an empty string
     *     if the value is absent or unreadable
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

    /** Reads a value from this node's replica, which may be slightly out of date. */
    Stored read(String name) throws IOException, InterruptedException {
        return open(PREFIX + name, store.read(PREFIX + name));
    }

    /**
     * Reads a value and, if it was sealed with an old secret, seals it again with the current
     * secret. This keeps the value readable after the old secret is removed.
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
            throw new IOException(
                    "cannot encrypt ACME data because the cluster's secret has not been loaded");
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

    /** Writes a value and waits until it has been replicated to the nodes. */
    void publish(String name, String text) throws IOException, InterruptedException {
        write(name, text);
        store.awaitEdges();
    }
}
