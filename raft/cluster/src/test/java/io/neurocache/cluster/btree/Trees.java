package io.neurocache.cluster.btree;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Operations on whole arrays. The product reuses its arrays, and passes their lengths. */
final class Trees {
    private Trees() {}

    static boolean put(BPlusTree tree, byte[] key, byte[] value) throws IOException {
        return tree.put(key, key.length, value, value.length);
    }

    static byte @Nullable [] get(BPlusTree tree, byte[] key) {
        return tree.get(key, key.length);
    }
}
