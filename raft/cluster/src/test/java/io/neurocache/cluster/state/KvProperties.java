package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Requests;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Compares the state machine with a map that remembers every result forever. */
class KvProperties {
    /** The expected keys, and the result of every write with an id. */
    private static final class Model {
        private final Map<ByteString, KvEntry> keys = new HashMap<>();
        private final Map<WriteId, Reply> results = new HashMap<>();

        Reply apply(long index, KvRequest.KeyWrite write) {
            Reply before = results.get(write.writeId());
            Reply result = before != null ? before : write(index, write);
            if (write.writeId().isPresent()) {
                results.put(write.writeId(), result);
            }
            return result;
        }

        private Reply write(long index, KvRequest.KeyWrite write) {
            KvEntry entry = keys.get(write.key());
            return switch (write) {
                case KvRequest.Put put -> set(index, put.key(), put.value());
                case KvRequest.Del del ->
                        keys.remove(del.key()) != null ? new Reply.Done() : KvResult.NOT_FOUND;
                case KvRequest.Cas cas -> {
                    Content actual =
                            entry == null ? new Content.Absent() : new Content.Value(entry.value());
                    yield actual.equals(cas.expect())
                            ? set(index, cas.key(), cas.value())
                            : KvResult.casFailed(actual);
                }
            };
        }

        private Reply set(long index, ByteString key, ByteString value) {
            keys.put(key, new KvEntry(key, value, index));
            return new Reply.Written(index);
        }
    }

    @Provide
    Arbitrary<List<KvRequest.KeyWrite>> writes() {
        Arbitrary<ByteString> keys = Arbitraries.of("a", "ab", "b", "\u00e4").map(ByteString::utf8);
        Arbitrary<ByteString> values = Requests.values();
        // Sequence numbers stay within the window of 64, so that the model does not have to expire
        // results.
        Arbitrary<WriteId> sessions =
                Arbitraries.oneOf(
                        Arbitraries.just(WriteId.NONE),
                        Combinators.combine(
                                        Arbitraries.of("c1", "c2"),
                                        Arbitraries.longs().between(1, 20))
                                .as(WriteId::new));
        Arbitrary<Content> few =
                Arbitraries.oneOf(
                        Arbitraries.just(new Content.Absent()),
                        Arbitraries.of("1", "2", "3")
                                .map(ByteString::utf8)
                                .map(Content.Value::new));
        Arbitrary<KvRequest.KeyWrite> writes =
                Arbitraries.oneOf(
                        Combinators.combine(keys, values, sessions)
                                .as((k, v, s) -> new KvRequest.Put(1, k, v, s)),
                        Combinators.combine(keys, sessions)
                                .as((k, s) -> new KvRequest.Del(1, k, s)),
                        Combinators.combine(keys, few, values, sessions)
                                .as((k, e, v, s) -> new KvRequest.Cas(1, k, e, v, s)));
        return writes.list().ofMaxSize(60);
    }

    @Property(tries = 300)
    void stateMachineBehavesLikeAMapWithSessions(
            @ForAll("writes") List<KvRequest.KeyWrite> writes) {
        Rig rig = new Rig();
        Model model = new Model();
        for (KvRequest.KeyWrite write : writes) {
            Reply expected = model.apply(rig.machine.appliedIndex() + 1, write);
            assertEquals(expected, rig.apply(write));
        }
        same(model, rig);
    }

    private static void same(Model model, Rig rig) {
        assertEquals(model.keys.size(), rig.machine.keys());
        for (KvEntry entry : model.keys.values()) {
            assertEquals(
                    new Reply.Found(entry.value(), entry.index()),
                    rig.machine.get(new KvRequest.Get(1, entry.key(), Consistency.STALE), 0));
        }
    }

    @Property(tries = 200)
    void snapshotRestoresTheStateMachine(
            @ForAll("writes") List<KvRequest.KeyWrite> before,
            @ForAll("writes") List<KvRequest.KeyWrite> after)
            throws IOException {
        Rig rig = new Rig();
        before.forEach(rig::apply);
        byte[] snapshot = rig.snapshot();
        Rig restored = Rig.restored(snapshot);

        assertEquals(rig.machine.appliedIndex(), restored.machine.appliedIndex());
        assertArrayEquals(snapshot, restored.snapshot());
        for (KvRequest.KeyWrite write : after) {
            assertEquals(rig.apply(write), restored.apply(write));
        }
        assertArrayEquals(rig.snapshot(), restored.snapshot());
    }

    @Property(tries = 200)
    void scanPagesReturnAllKeysInOrder(
            @ForAll("keySets") List<ByteString> keys, @ForAll("keyParts") ByteString prefix) {
        Rig rig = new Rig();
        for (ByteString key : keys) {
            rig.apply(new KvRequest.Put(1, key, key, WriteId.NONE));
        }

        List<ByteString> found = new ArrayList<>();
        ByteString after = ByteString.EMPTY;
        boolean more = true;
        while (more) {
            KvRequest.Scan scan = new KvRequest.Scan(1, prefix, after, 3, false, Consistency.STALE);
            Reply.Scanned page = (Reply.Scanned) rig.machine.scan(scan, 0);
            page.items().forEach(item -> found.add(item.key()));
            more = page.more();
            after = found.isEmpty() ? after : found.get(found.size() - 1);
        }

        assertEquals(
                keys.stream()
                        .distinct()
                        .filter(key -> text(key).startsWith(text(prefix)))
                        .sorted((a, b) -> Arrays.compareUnsigned(a.array(), b.array()))
                        .toList(),
                found);
    }

    private static String text(ByteString byteString) {
        return new String(byteString.array(), UTF_8);
    }

    @Provide
    Arbitrary<List<ByteString>> keySets() {
        return Requests.keys().list().ofMaxSize(30);
    }

    @Provide
    Arbitrary<ByteString> keyParts() {
        return Arbitraries.of("", "a", "b", "ab").map(ByteString::utf8);
    }
}
