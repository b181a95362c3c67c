package io.neurocache.cluster.state;

import io.neurocache.raft.ByteString;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A table in a sorted map, for tests and the simulator. Confined to one thread. */
public final class HeapTable implements KvTable {
    private final NavigableMap<ByteString, KvEntry> entries;

    /** Creates an empty table. */
    public HeapTable() {
        this(new TreeMap<>((a, b) -> Arrays.compareUnsigned(a.array(), b.array())));
    }

    private HeapTable(NavigableMap<ByteString, KvEntry> entries) {
        this.entries = entries;
    }

    @Override
    public @Nullable KvEntry get(ByteString key) {
        return entries.get(key);
    }

    @Override
    public void put(KvEntry entry) {
        entries.put(entry.key(), entry);
    }

    @Override
    public boolean remove(ByteString key) {
        return entries.remove(key) != null;
    }

    @Override
    public void scan(ByteString prefix, ByteString after, Predicate<KvEntry> visitor) {
        boolean fromPrefix = Arrays.compareUnsigned(prefix.array(), after.array()) > 0;
        NavigableMap<ByteString, KvEntry> rest =
                entries.tailMap(fromPrefix ? prefix : after, fromPrefix);
        for (KvEntry entry : rest.values()) {
            if (!entry.key().startsWith(prefix) || !visitor.test(entry)) {
                return;
            }
        }
    }

    @Override
    public long size() {
        return entries.size();
    }

    @Override
    public View view() {
        HeapTable copy = new HeapTable(new TreeMap<>(entries));
        return new View(
                copy.size(),
                visitor -> copy.scan(ByteString.EMPTY, ByteString.EMPTY, visitor),
                copy.entries::clear);
    }
}
