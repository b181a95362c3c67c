package io.neurocache.cluster.protocol;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonText;
import io.neurocache.raft.wire.WireException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request about the edges of the members and the objects in their caches. Immutable; safe from
 * any thread.
 */
public sealed interface EdgeRequest extends Request {

    /** Reads the requests of this family. */
    final class Codec {
        static final Set<String> FIELDS =
                Set.of(
                        "keys",
                        "prefix",
                        "tags",
                        "all",
                        "soft",
                        "member",
                        "members",
                        "applied",
                        "placed",
                        "version",
                        "removed",
                        "touched",
                        "edge",
                        "fingerprints",
                        "draining",
                        "after",
                        "limit",
                        "read");

        private Codec() {}

        /** Returns null if the operation belongs to another family. */
        static @Nullable Request read(String op, RequestFields fields) throws WireException {
            return switch (op) {
                case "purge" -> Purge.read(fields);
                case "place" -> Place.read(fields);
                case "touch" -> Touch.read(fields);
                case "supersede" -> Supersede.read(fields);
                case "announce" -> new Announce(fields.id(), EdgeIdentity.read(fields));
                case "drain" -> new Drain(fields.id(), fields.member(), fields.bool("draining"));
                case "prefetch" ->
                        new Prefetch(fields.id(), fields.names("keys"), fields.members());

                case "entries" -> Entries.read(fields);
                default -> null;
            };
        }
    }

    /** A request that goes through the log. */
    sealed interface EdgeWrite extends EdgeRequest, Request.Write {}

    /**
     * Purges cached objects on every edge. It is idempotent and so needs no {@link WriteId}.
     *
     * @param names keys, a single prefix, or tags: 1 to {@link Limits#MAX_PURGE_NAMES}; empty for
     *     everything
     * @param isSoft whether the objects become stale instead of being removed
     */
    record Purge(long id, Target target, List<ByteString> names, boolean isSoft)
            implements EdgeWrite {
        private static final String ONE_TARGET =
                "a purge needs exactly one of \"keys\", \"prefix\", \"tags\", \"all\"";

        /** Copies the list and checks the number of names. */
        public Purge {
            names = List.copyOf(names);
            int count = names.size();
            boolean fits =
                    switch (target) {
                        case KEYS, TAGS -> count >= 1 && count <= Limits.MAX_PURGE_NAMES;
                        case PREFIX -> count == 1;
                        case ALL -> count == 0;
                    };
            Check.argument(fits, "invalid number of purge names", count);
            Check.argument(
                    names.stream().allMatch(Limits::isPurgeName), "invalid key, prefix or tag");
        }

        /** The meaning of the names. */
        public enum Target {
            /** Keys of cached objects. */
            KEYS("keys"),
            /** A prefix of cache keys. */
            PREFIX("prefix"),
            /** Tags of cached objects. */
            TAGS("tags"),
            /** Every cached object. */
            ALL("all");

            private final String text;

            Target(String text) {
                this.text = text;
            }

            /** Returns the field name in requests. */
            public String text() {
                return text;
            }
        }

        static Purge read(RequestFields fields) throws WireException {
            @Nullable Target target = null;
            for (Target each : Target.values()) {
                if (fields.has(each.text())) {
                    if (target != null) {
                        throw fields.invalid(ONE_TARGET);
                    }
                    target = each;
                }
            }
            if (target == null) {
                throw fields.invalid(ONE_TARGET);
            }
            List<ByteString> names =
                    switch (target) {
                        case KEYS, TAGS -> fields.names(target.text());
                        case PREFIX -> List.of(fields.name(fields.string("prefix")));
                        case ALL -> {
                            if (!fields.bool("all")) {
                                throw fields.invalid("\"all\" must be true");
                            }
                            yield List.of();
                        }
                    };
            return new Purge(fields.id(), target, names, fields.bool("soft"));
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "purge", id);
            writeFields(sink);
            sink.write('}');
        }

        /** Writes the names and whether it is soft, as fields that follow others. */
        public void writeFields(ByteSink sink) {
            sink.ascii(",\"").ascii(target.text()).ascii("\":");
            switch (target) {
                case KEYS, TAGS -> RequestText.strings(sink, names);
                case PREFIX -> JsonText.string(sink, names.getFirst());
                case ALL -> sink.ascii("true");
            }
            if (isSoft) {
                sink.ascii(",\"soft\":true");
            }
        }
    }

    /**
     * Reports which objects an edge has stored and removed recently; servers only. Idempotent.
     *
     * @param member the member whose edge it is
     * @param applied the log index that the edge had applied when it looked; {@link Long#MAX_VALUE}
     *     if the request does not contain it
     * @param placed stored objects, at most {@link Limits#MAX_PLACED}
     * @param removed keys of removed objects, at most {@link Limits#MAX_PLACED}
     */
    record Place(
            long id, int member, long applied, List<PlacedObject> placed, List<ByteString> removed)
            implements EdgeWrite, Request.ServerWrite {
        /** Copies the lists and checks their sizes. */
        public Place {
            placed = List.copyOf(placed);
            removed = List.copyOf(removed);
            Check.argument(applied >= 0, "applied must not be negative", applied);
            Check.argument(placed.size() <= Limits.MAX_PLACED, "too many placed objects");
            Check.argument(removed.size() <= Limits.MAX_PLACED, "too many removed objects");
        }

        static Place read(RequestFields fields) throws WireException {
            List<PlacedObject> placed = PlacedObject.read(fields);
            List<String> texts = fields.has("removed") ? fields.strings("removed") : List.of();
            if (texts == null || texts.size() > Limits.MAX_PLACED) {
                throw fields.invalid(
                        "\"removed\" must be a list of at most " + Limits.MAX_PLACED + " strings");
            }
            List<ByteString> removed = new ArrayList<>(texts.size());
            for (String text : texts) {
                removed.add(fields.name(text));
            }
            // Earlier versions omit this field.
            long applied = fields.has("applied") ? fields.nonNegative("applied") : Long.MAX_VALUE;
            return new Place(fields.id(), fields.member(), applied, placed, removed);
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "place", id);
            RequestText.member(sink, member);
            sink.ascii(",\"applied\":").number(applied);
            PlacedObject.write(sink, placed);
            RequestText.strings(sink.ascii(",\"removed\":"), removed);
            sink.write('}');
        }
    }

    /**
     * Reports how often objects were requested from an edge since its last report; servers only.
     * Reports may be lost.
     *
     * @param touched at most {@link Limits#MAX_PLACED}
     */
    record Touch(long id, int member, List<TouchedObject> touched)
            implements EdgeWrite, Request.ServerWrite {
        /** Copies the list and checks its size. */
        public Touch {
            touched = List.copyOf(touched);
            Check.argument(touched.size() <= Limits.MAX_PLACED, "too many touched objects");
        }

        static Touch read(RequestFields fields) throws WireException {
            List<TouchedObject> touched = TouchedObject.read(fields);
            return new Touch(fields.id(), fields.member(), touched);
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "touch", id);
            RequestText.member(sink, member);
            TouchedObject.write(sink, touched);
            sink.write('}');
        }
    }

    /**
     * Replaces all copies of an object by an upload that members have staged: a hard purge of the
     * key and a placement at the same index; servers only. A retry has no effect.
     *
     * @param member the member that got the upload
     * @param version tells the upload from others of the key, not negative
     * @param members the others that have staged it
     */
    record Supersede(long id, int member, PlacedObject placed, long version, List<Long> members)
            implements EdgeWrite, Request.ServerWrite {
        /** Copies the list. */
        public Supersede {
            members = List.copyOf(members);
        }

        static Supersede read(RequestFields fields) throws WireException {
            List<PlacedObject> placed = PlacedObject.read(fields);
            if (placed.size() != 1) {
                throw fields.invalid("\"placed\" must contain exactly one object");
            }
            return new Supersede(
                    fields.id(),
                    fields.member(),
                    placed.getFirst(),
                    fields.nonNegative("version"),
                    fields.members());
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "supersede", id);
            RequestText.member(sink, member);
            PlacedObject.write(sink, List.of(placed));
            sink.ascii(",\"version\":").number(version);
            RequestText.numbers(sink, "members", members);
            sink.write('}');
        }

        /** Returns the purge that every edge carries out. */
        public Purge purge() {
            return new Purge(id, Purge.Target.KEYS, List.of(placed.key()), false);
        }
    }

    /** Announces the address and public keys of a member's edge; servers only. Idempotent. */
    record Announce(long id, EdgeIdentity edge) implements EdgeWrite, Request.ServerWrite {
        @Override
        public int member() {
            return edge.member();
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "announce", id);
            edge.writeFields(sink);
            sink.write('}');
        }
    }

    /**
     * Drains a member's edge or puts it back into service. While drained, it gets no new requests
     * from other edges and reports itself as unavailable to load balancers. Idempotent.
     *
     * @param member the member whose edge it is; the edge must have announced itself
     */
    record Drain(long id, int member, boolean isDrained) implements EdgeWrite {
        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "drain", id);
            RequestText.member(sink, member);
            sink.ascii(isDrained ? ",\"draining\":true}" : "}");
        }
    }

    /**
     * Asks edges to prefetch objects.
     *
     * @param keys 1 to {@link Limits#MAX_PURGE_NAMES}
     * @param members the members whose edges should do it; empty for all
     */
    record Prefetch(long id, List<ByteString> keys, List<Long> members) implements EdgeWrite {
        /** Copies the lists and checks the number of keys. */
        public Prefetch {
            keys = List.copyOf(keys);
            members = List.copyOf(members);
            int count = keys.size();
            Check.argument(
                    count >= 1 && count <= Limits.MAX_PURGE_NAMES, "invalid number of keys", count);
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "prefetch", id);
            RequestText.strings(sink.ascii(",\"keys\":"), keys);
            RequestText.numbers(sink, "members", members);
            sink.write('}');
        }
    }

    /**
     * Reads catalog entries of cached objects in key order.
     *
     * @param prefix only keys with this prefix; empty for all
     * @param after only keys after this one; empty for all
     * @param limit the maximum number of entries, up to {@link Limits#MAX_SCAN_ITEMS}
     */
    record Entries(long id, ByteString prefix, ByteString after, int limit, Consistency read)
            implements EdgeRequest {
        static Entries read(RequestFields fields) throws WireException {
            return new Entries(
                    fields.id(),
                    fields.optionalName("prefix"),
                    fields.optionalName("after"),
                    fields.limit(),
                    fields.consistency());
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "entries", id);
            RequestText.page(sink, prefix, limit, after);
            RequestText.end(sink, read);
        }
    }
}
