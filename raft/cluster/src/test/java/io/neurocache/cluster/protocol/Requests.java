package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/** Random requests for property tests. */
public final class Requests {
    private Requests() {}

    public static Arbitrary<ByteString> keys() {
        return Arbitraries.oneOf(
                        Arbitraries.strings().withCharRange('a', 'e').ofMinLength(1).ofMaxLength(3),
                        Arbitraries.strings().ofMinLength(1).ofMaxLength(20))
                .map(text -> text.replaceAll("[\\p{Cntrl}\\x{80}-\\x{9f}\\p{Cs}]", "k"))
                .map(ByteString::utf8)
                .filter(Limits::isKey);
    }

    public static Arbitrary<ByteString> values() {
        return Arbitraries.oneOf(
                Arbitraries.of("1", "2", "3").map(ByteString::utf8),
                Arbitraries.strings().ofMaxLength(60).map(ByteString::utf8),
                Arbitraries.bytes().array(byte[].class).ofMaxSize(60).map(ByteString::wrap));
    }

    public static Arbitrary<WriteId> sessions() {
        Arbitrary<WriteId> some =
                Combinators.combine(
                                Arbitraries.of("c1", "c2", "\u20ac 3", "\"4\\"),
                                Arbitraries.longs().between(1, 70))
                        .as(WriteId::new);
        return Arbitraries.oneOf(Arbitraries.just(WriteId.NONE), some);
    }

    public static Arbitrary<Content> contents() {
        return Arbitraries.oneOf(
                Arbitraries.just(new Content.Absent()), values().map(Content.Value::new));
    }

    private static Arbitrary<Long> ids() {
        return Arbitraries.longs().between(0, Long.MAX_VALUE);
    }

    public static Arbitrary<KvRequest.KeyWrite> writes() {
        return Arbitraries.oneOf(
                Combinators.combine(ids(), keys(), values(), sessions()).as(KvRequest.Put::new),
                Combinators.combine(ids(), keys(), sessions()).as(KvRequest.Del::new),
                Combinators.combine(ids(), keys(), contents(), values(), sessions())
                        .as(KvRequest.Cas::new));
    }

    /** Purges with every target. */
    public static Arbitrary<EdgeRequest.Purge> purges() {
        var modes = Arbitraries.of(EdgeRequest.Purge.Mode.class);
        return Arbitraries.of(EdgeRequest.Purge.Target.values())
                .flatMap(target ->
                        Combinators.combine(ids(), keys().list().ofMinSize(1).ofMaxSize(4), modes)
                                .as((id, names, mode) ->
                                        new EdgeRequest.Purge(
                                                id,
                                                target,
                                                switch (target) {
                                                    case KEYS, TAGS -> names;
                                                    case PREFIX -> names.subList(0, 1);
                                                    case ALL -> List.of();
                                                },
                                                mode,
                                                0)));
    }

    private static Arbitrary<ByteString> hashes() {
        return Arbitraries.bytes().array(byte[].class).ofSize(32).map(ByteString::wrap);
    }

    private static Arbitrary<PlacedObject> objects() {
        Arbitrary<CacheObject> objects =
                Combinators.combine(
                                ids(),
                                hashes().map(hash ->
                                        ByteString.wrap(
                                                Arrays.copyOf(
                                                        hash.array(), CacheObject.HASH_BYTES))),
                                ids())
                        .as(CacheObject::new);
        return Combinators.combine(keys(), objects, Arbitraries.integers().greaterOrEqual(0))
                .as(PlacedObject::new);
    }

    private static Arbitrary<Request> toldByServers() {
        Arbitrary<Integer> members = Arbitraries.integers().between(1, 64);
        Arbitrary<EdgeIdentity> edges =
                Combinators.combine(
                                members,
                                Arbitraries.of("h:1", "[::1]:65535"),
                                hashes().list().ofMinSize(1).ofMaxSize(4),
                                Arbitraries.of(true, false),
                                Arbitraries.of("", "syd"),
                                Arbitraries.longs().greaterOrEqual(1),
                                Arbitraries.of(true, false))
                        .as(EdgeIdentity::new);
        return Arbitraries.oneOf(
                Combinators.combine(
                                ids(),
                                members,
                                objects(),
                                Arbitraries.longs().greaterOrEqual(0),
                                members.map(Long::valueOf).list().ofMaxSize(2))
                        .as(EdgeRequest.Supersede::new),
                Combinators.combine(ids(), edges).as(EdgeRequest.Announce::new),
                Combinators.combine(ids(), members, Arbitraries.of(true, false))
                        .as(EdgeRequest.Drain::new));
    }

    private static Arbitrary<EdgeRequest.Place> placed() {
        Arbitrary<PlacedObject> placed = objects();
        return Combinators.combine(
                        ids(),
                        Arbitraries.integers().between(1, 64),
                        Arbitraries.longs().between(0, Long.MAX_VALUE),
                        placed.list().ofMaxSize(3),
                        keys().list().ofMaxSize(3),
                        keys().map(key -> new EdgeRequest.Place.Expired(key, 7))
                                .list()
                                .ofMaxSize(3),
                        keys().list().ofMaxSize(3))
                .as(EdgeRequest.Place::new);
    }

    public static Arbitrary<Request> all() {
        Arbitrary<Consistency> read = Arbitraries.of(Consistency.values());
        Arbitrary<ByteString> parts = Arbitraries.oneOf(Arbitraries.just(ByteString.EMPTY), keys());
        Arbitrary<Integer> members = Arbitraries.integers().between(1, Integer.MAX_VALUE);
        Arbitrary<Boolean> truths = Arbitraries.of(true, false);
        Arbitrary<Request> others =
                Arbitraries.oneOf(
                        purges(),
                        placed(),
                        toldByServers(),
                        Combinators.combine(
                                        ids(),
                                        keys().list().ofMinSize(1).ofMaxSize(3),
                                        Arbitraries.longs().between(1, 9).list().ofMaxSize(2))
                                .as(EdgeRequest.Prefetch::new),
                        Combinators.combine(ids(), members, ids(), ids(), ids().list().ofMaxSize(3))
                                .as(LeaseRequest.Renew::new),
                        Combinators.combine(
                                        ids(),
                                        members,
                                        ids(),
                                        Arbitraries.longs().between(0, LeaseHolder.MAX_MILLIS),
                                        Arbitraries.longs().between(0, LeaseHolder.MAX_MILLIS))
                                .as(LeaseRequest.Register::new),
                        Combinators.combine(ids(), members).as(LeaseRequest.Fence::new),
                        Combinators.combine(ids(), ids()).as(LeaseRequest.Pending::new),
                        ids().map(ServerRequest.Status::new),
                        ids().map(ServerRequest.Members::new),
                        ids().map(ServerRequest.Snapshot::new),
                        Combinators.combine(ids(), members).as(MemberRequest.PromoteMember::new),
                        Combinators.combine(ids(), members).as(MemberRequest.RemoveMember::new),
                        Combinators.combine(ids(), Arbitraries.integers().between(0, 9))
                                .as(MemberRequest.TransferLeader::new),
                        Combinators.combine(
                                        ids(),
                                        members,
                                        Arbitraries.of("h:1", "[::1]:65535"),
                                        Arbitraries.of("", "e.example:80"),
                                        truths)
                                .as(MemberRequest.AddMember::new),
                        Combinators.combine(
                                        ids(),
                                        parts,
                                        parts,
                                        Arbitraries.integers().between(1, 10_000),
                                        truths,
                                        read)
                                .as(KvRequest.Scan::new));
        return Arbitraries.frequencyOf(
                Tuple.of(4, writes()),
                Tuple.of(2, Combinators.combine(ids(), keys(), read).as(KvRequest.Get::new)),
                Tuple.of(1, others));
    }
}
