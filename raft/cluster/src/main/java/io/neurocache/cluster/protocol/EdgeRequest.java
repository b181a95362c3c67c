package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A replicated write that affects the members' HTTP caches or the objects that they store. */
public sealed interface EdgeRequest extends Request, Request.Write {

    /**
     * Purges cached objects on every node.
     *
     * @param names the names to purge. Depending on the target, the list contains 1 to {@link
     *     Limits#MAX_PURGE_NAMES} keys or tags, contains a single prefix, or is empty to purge
     *     everything.
     * @param mode what happens to the objects
     * @param nonce a random number that lets the cluster recognize and ignore a retry, which could
     *     otherwise remove an object that was uploaded after the first attempt; 0 disables this
     *     check
     */
    @JsonTypeName("purge")
    record Purge(long id, Target target, List<ByteString> names, Mode mode, long nonce)
            implements EdgeRequest {
        /** The first cluster version that has {@link Mode#WITHDRAW}. */
        private static final int WITHDRAW_SINCE = 2;

        public Purge {
            Limits.checkNotNegative("nonce", nonce);
            int min = target == Target.ALL ? 0 : 1;
            int max = target == Target.KEYS || target == Target.TAGS ? Limits.MAX_PURGE_NAMES : min;
            names = Limits.checkList(target.text(), names, min, max, Limits::checkPurgeName);
            long bytes = names.stream().mapToLong(ByteString::length).sum();
            Limits.checkRange("total bytes of names", bytes, 0, Limits.MAX_PURGE_BYTES);
        }

        /** Creates a purge that is applied each time it is sent. */
        public Purge(long id, Target target, List<ByteString> names, boolean isSoft) {
            this(id, target, names, isSoft ? Mode.SOFT : Mode.HARD, 0);
        }

        /**
         * Returns the form that this purge takes at a cluster version. A withdrawal is an
         * invalidation before version 2, because a build that supports only version 1 cannot read a
         * withdrawal from a snapshot or from the cache.
         */
        public Purge atVersion(int clusterVersion) {
            return mode == Mode.WITHDRAW && clusterVersion < WITHDRAW_SINCE
                    ? new Purge(id, target, names, Mode.INVALIDATE, nonce)
                    : this;
        }

        /** Specifies what a purge does to the objects that it selects. */
        public enum Mode {
            /** Removes the objects. */
            HARD,
            /** Marks the objects as stale. */
            SOFT,
            /** Marks the objects as stale, and keeps them only for an outage of the origin. */
            INVALIDATE,
            /**
             * Works like {@link #INVALIDATE}, but lets a preset's pages be served while they are
             * refreshed.
             */
            OUTDATE,
            /**
             * Works like {@link #INVALIDATE}, but keeps the objects for an outage only if {@code
             * stale-if-error} has been stated. Its JSON form also has the flag of an invalidation,
             * so that a server that does not know this mode invalidates the objects instead of
             * removing them.
             */
            WITHDRAW
        }

        /** Specifies how a purge selects the objects that it applies to. */
        public enum Target {
            KEYS,
            /** Selects all objects whose cache key starts with a prefix. */
            PREFIX,
            TAGS,
            ALL;

            public String text() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /** The JSON form of a purge. The target is determined by which field is present. */
        public record Scope(
                @Default("null") @Nullable List<ByteString> keys,
                @Default("null") @Nullable ByteString prefix,
                @Default("null") @Nullable List<ByteString> tags,
                @Default("null") @Nullable Boolean all,
                @Default boolean soft,
                @Default boolean invalidate,
                @Default boolean outdate,
                @Default boolean withdraw,
                @Default long nonce) {
            /** Returns the mode, which is the strictest one if several flags are set. */
            private Mode mode() {
                if (withdraw) {
                    return Mode.WITHDRAW;
                }
                if (invalidate) {
                    return Mode.INVALIDATE;
                }
                return soft ? Mode.SOFT : outdate ? Mode.OUTDATE : Mode.HARD;
            }
        }

        /**
         * Creates a purge from its JSON form.
         *
         * @throws IllegalArgumentException if the scope does not specify exactly one target, or if
         *     its names are invalid
         */
        @JsonCreator
        public static Purge of(@JsonProperty("id") long id, @JsonUnwrapped Scope scope) {
            Check.argument(
                    Stream.of(scope.keys, scope.prefix, scope.tags, scope.all)
                                    .filter(Objects::nonNull)
                                    .count()
                            == 1,
                    "a purge requires exactly one of \"keys\", \"prefix\", \"tags\", \"all\"");
            Mode mode = scope.mode();
            if (scope.keys != null) {
                return new Purge(id, Target.KEYS, scope.keys, mode, scope.nonce);
            } else if (scope.tags != null) {
                return new Purge(id, Target.TAGS, scope.tags, mode, scope.nonce);
            } else if (scope.prefix != null) {
                return new Purge(id, Target.PREFIX, List.of(scope.prefix), mode, scope.nonce);
            }
            Check.argument(Boolean.TRUE.equals(scope.all), "\"all\" must be true");
            return new Purge(id, Target.ALL, List.of(), mode, scope.nonce);
        }

        @JsonValue
        public Scope scope() {
            return new Scope(
                    target == Target.KEYS ? names : null,
                    target == Target.PREFIX ? names.getFirst() : null,
                    target == Target.TAGS ? names : null,
                    target == Target.ALL ? Boolean.TRUE : null,
                    mode == Mode.SOFT,
                    mode == Mode.INVALIDATE || mode == Mode.WITHDRAW,
                    mode == Mode.OUTDATE,
                    mode == Mode.WITHDRAW,
                    nonce);
        }
    }

    /**
     * Reports which uploaded and frequently requested objects a node holds. Only servers may send
     * this request. If it is retried, its hits are counted twice.
     *
     * @param member the ID of the reporting member
     * @param applied the log index that the node had applied when it collected the report
     * @param placed up to {@link Limits#MAX_PLACED} objects that the node holds
     * @param removed the keys of up to {@link Limits#MAX_PLACED} objects that the node has evicted
     *     or no longer reports
     * @param expired up to {@link Limits#MAX_PLACED} uploaded objects that have expired; the
     *     cluster stops listing any node as holding them
     * @param lost the keys of up to {@link Limits#MAX_PLACED} uploaded objects that the node has
     *     lost through a failure
     */
    @JsonTypeName("place")
    record Place(
            long id,
            int member,
            long applied,
            List<PlacedObject> placed,
            List<ByteString> removed,
            @Default List<Expired> expired,
            @Default List<ByteString> lost)
            implements EdgeRequest, Request.ServerWrite {
        public Place {
            Limits.checkMember(member);
            Limits.checkNotNegative("applied", applied);
            placed = Limits.checkList("placed", placed, 0, Limits.MAX_PLACED, _ -> {});
            removed =
                    Limits.checkList(
                            "removed", removed, 0, Limits.MAX_PLACED, Limits::checkPurgeName);
            expired = Limits.checkList("expired", expired, 0, Limits.MAX_PLACED, _ -> {});
            lost = Limits.checkList("lost", lost, 0, Limits.MAX_PLACED, Limits::checkPurgeName);
        }

        /** Creates a report without expired or lost uploads. */
        public Place(
                long id,
                int member,
                long applied,
                List<PlacedObject> placed,
                List<ByteString> removed) {
            this(id, member, applied, placed, removed, List.of(), List.of());
        }

        /**
         * An uploaded object that has expired.
         *
         * @param index a log index at which the object was current. Later uploads to the same key
         *     are not affected.
         */
        public record Expired(ByteString key, long index) {
            public Expired {
                Limits.checkPurgeName(key);
                Limits.checkNotNegative("index", index);
            }
        }
    }

    /**
     * Replaces all copies of an object with an uploaded object that some members have staged
     * (stored, but not yet made visible). A single log entry both purges the key and records the
     * new holders. Only servers may send this request. A duplicate request has no effect.
     *
     * @param member the member that received the upload
     * @param version a non-negative number that distinguishes this upload from other uploads to the
     *     same key
     * @param members the other members that have staged the object
     */
    @JsonTypeName("supersede")
    record Supersede(
            long id, int member, PlacedObject placed, long version, @Default List<Long> members)
            implements EdgeRequest, Request.ServerWrite {
        public Supersede {
            Limits.checkMember(member);

            Limits.checkNotNegative("version", version);
            members = Limits.checkMembers(members);
        }

        /** Returns the purge that removes the object's old copies from every node. */
        public Purge purge() {
            return new Purge(id, Purge.Target.KEYS, List.of(placed.key()), false);
        }
    }

    /**
     * Announces the address and public keys of a member's edge. The request is idempotent. Only
     * servers may send it.
     */
    @JsonTypeName("announce")
    record Announce(long id, @JsonUnwrapped EdgeIdentity identity)
            implements EdgeRequest, Request.ServerWrite {
        public Announce {
            Limits.checkAddress("edge", identity.address());
        }

        @Override
        public int member() {
            return identity.member();
        }
    }

    /**
     * Drains a member or puts it back into service. A drained member receives no new requests from
     * other nodes and reports itself as unavailable to load balancers. The request is idempotent.
     *
     * @param member the ID of the member, whose edge must already have been announced
     */
    @JsonTypeName("drain")
    record Drain(long id, int member, @JsonProperty("draining") @Default boolean isDrained)
            implements EdgeRequest {
        public Drain {
            Limits.checkMember(member);
        }
    }

    /**
     * Asks nodes to prefetch objects.
     *
     * @param keys the cache keys of 1 to {@link Limits#MAX_PURGE_NAMES} objects
     * @param members the members that should prefetch the objects, or an empty list for all members
     */
    @JsonTypeName("prefetch")
    record Prefetch(long id, List<ByteString> keys, @Default List<Long> members)
            implements EdgeRequest {
        public Prefetch {
            keys =
                    Limits.checkList(
                            "keys", keys, 1, Limits.MAX_PURGE_NAMES, Limits::checkPurgeName);
            members = Limits.checkMembers(members);
        }
    }
}
