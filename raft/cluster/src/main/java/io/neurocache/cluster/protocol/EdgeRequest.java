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

/** A write about the edges of the members and the objects in their caches. */
public sealed interface EdgeRequest extends Request, Request.Write {

    /**
     * Purges cached objects on every edge.
     *
     * @param names keys, a single prefix, or tags: 1 to {@link Limits#MAX_PURGE_NAMES}; empty for
     *     everything
     * @param isSoft whether the objects become stale instead of being removed
     * @param nonce a random number that makes a retry have no effect, so that it removes no later
     *     upload; 0 for none
     */
    @JsonTypeName("purge")
    record Purge(long id, Target target, List<ByteString> names, boolean isSoft, long nonce)
            implements EdgeRequest {
        public Purge {
            Limits.checkNotNegative("nonce", nonce);
            int min = target == Target.ALL ? 0 : 1;
            int max = target == Target.KEYS || target == Target.TAGS ? Limits.MAX_PURGE_NAMES : min;
            names = Limits.checkList(target.text(), names, min, max, Limits::checkPurgeName);
            long bytes = names.stream().mapToLong(ByteString::length).sum();
            Limits.checkRange("bytes of all names", bytes, 0, Limits.MAX_PURGE_BYTES);
        }

        /** Creates a purge that is applied each time it is sent. */
        public Purge(long id, Target target, List<ByteString> names, boolean isSoft) {
            this(id, target, names, isSoft, 0);
        }

        public enum Target {
            KEYS,
            /** A prefix of cache keys. */
            PREFIX,
            TAGS,
            ALL;

            public String text() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /** The fields of a purge in JSON, where the name of a field is the target. */
        public record Scope(
                @Default("null") @Nullable List<ByteString> keys,
                @Default("null") @Nullable ByteString prefix,
                @Default("null") @Nullable List<ByteString> tags,
                @Default("null") @Nullable Boolean all,
                @Default boolean soft,
                @Default long nonce) {}

        @JsonCreator
        public static Purge of(@JsonProperty("id") long id, @JsonUnwrapped Scope scope) {
            Check.argument(
                    Stream.of(scope.keys, scope.prefix, scope.tags, scope.all)
                                    .filter(Objects::nonNull)
                                    .count()
                            == 1,
                    "a purge needs exactly one of \"keys\", \"prefix\", \"tags\", \"all\"");
            if (scope.keys != null) {
                return new Purge(id, Target.KEYS, scope.keys, scope.soft, scope.nonce);
            } else if (scope.tags != null) {
                return new Purge(id, Target.TAGS, scope.tags, scope.soft, scope.nonce);
            } else if (scope.prefix != null) {
                return new Purge(id, Target.PREFIX, List.of(scope.prefix), scope.soft, scope.nonce);
            }
            Check.argument(Boolean.TRUE.equals(scope.all), "\"all\" must be true");
            return new Purge(id, Target.ALL, List.of(), scope.soft, scope.nonce);
        }

        @JsonValue
        public Scope scope() {
            return switch (target) {
                case KEYS -> new Scope(names, null, null, null, isSoft, nonce);
                case PREFIX -> new Scope(null, names.getFirst(), null, null, isSoft, nonce);
                case TAGS -> new Scope(null, null, names, null, isSoft, nonce);
                case ALL -> new Scope(null, null, null, true, isSoft, nonce);
            };
        }
    }

    /**
     * Reports an edge's copies of uploads and its most requested objects; servers only. A retry
     * counts the hits again.
     *
     * @param member the member whose edge it is
     * @param applied the log index that the edge had applied when it looked
     * @param placed stored objects, at most {@link Limits#MAX_PLACED}
     * @param removed keys of objects that it has evicted or no longer lists, at most {@link
     *     Limits#MAX_PLACED}
     */
    @JsonTypeName("place")
    record Place(
            long id, int member, long applied, List<PlacedObject> placed, List<ByteString> removed)
            implements EdgeRequest, Request.ServerWrite {
        public Place {
            Limits.checkMember(member);
            Limits.checkNotNegative("applied", applied);
            placed = Limits.checkList("placed", placed, 0, Limits.MAX_PLACED, _ -> {});
            removed =
                    Limits.checkList(
                            "removed", removed, 0, Limits.MAX_PLACED, Limits::checkPurgeName);
        }
    }

    /**
     * Replaces all copies of an object by an upload that members have staged: a hard purge of the
     * key and a placement at the same index; servers only. A retry has no effect.
     *
     * @param member the member that got the upload
     * @param version distinguishes the upload from others of the key, not negative
     * @param members the others that have staged it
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

        /** Returns the purge that every edge carries out. */
        public Purge purge() {
            return new Purge(id, Purge.Target.KEYS, List.of(placed.key()), false);
        }
    }

    /** Announces the address and public keys of a member's edge; servers only. Idempotent. */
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
     * Drains a member's edge or puts it back into service. While drained, it gets no new requests
     * from other edges and reports itself as unavailable to load balancers. Idempotent.
     *
     * @param member the member whose edge it is; the edge must have announced itself
     */
    @JsonTypeName("drain")
    record Drain(long id, int member, @JsonProperty("draining") @Default boolean isDrained)
            implements EdgeRequest {
        public Drain {
            Limits.checkMember(member);
        }
    }

    /**
     * Asks edges to prefetch objects.
     *
     * @param keys 1 to {@link Limits#MAX_PURGE_NAMES}
     * @param members the members whose edges should do it; empty for all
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
