package io.neurocache.cluster.btree;

import io.neurocache.raft.ByteString;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Wraps the tree's operations so that tests can use byte arrays. */
final class Trees {
    private Trees() {}

    /** Returns whether the key is new. */
    static boolean put(BPlusTree tree, byte[] key, byte[] value) throws IOException {
        long before = tree.count();
        tree.put(ByteString.wrap(key), ByteString.wrap(value));
        return tree.count() > before;
    }

    static byte @Nullable [] get(BPlusTree tree, byte[] key) {
        return tree.get(ByteString.wrap(key));
    }

    static boolean remove(BPlusTree tree, byte[] key) throws IOException {
        return tree.remove(ByteString.wrap(key));
    }
}
