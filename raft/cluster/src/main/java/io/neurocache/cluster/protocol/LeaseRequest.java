package io.neurocache.cluster.protocol;

import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.WireException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request about the right of nodes to serve from their caches (docs/internals/decisions/0009).
 * Immutable; safe from any thread.
 */
public sealed interface LeaseRequest extends Request {
    /** Reads the requests of this family. */
    final class Codec {
        static final Set<String> FIELDS =
                Set.of("member", "holder", "applied", "found", "lease_ms", "stale_ms", "index");

        private Codec() {}

        /** Returns null if the operation belongs to another family. */
        static @Nullable Request read(String op, RequestFields fields) throws WireException {
            return switch (op) {
                case "register" -> Register.read(fields);
                case "lease" -> Renew.read(fields);
                case "fence" -> new Fence(fields.id(), fields.member());
                case "pending" -> new Pending(fields.id(), fields.nonNegative("index"));
                default -> null;
            };
        }
    }

    /**
     * Replaces a node's {@link LeaseHolder}, or removes it if both times are 0; servers only.
     *
     * @param holder the index of the one to replace; 0 for none. If the log has another, nothing
     *     changes, so a delayed request does no harm
     */
    record Register(long id, int member, long holder, long leaseMillis, long staleMillis)
            implements LeaseRequest, Request.ServerWrite {
        static Register read(RequestFields fields) throws WireException {
            long lease = fields.nonNegative("lease_ms");
            long stale = fields.nonNegative("stale_ms");
            if (Math.max(lease, stale) > LeaseHolder.MAX_MILLIS) {
                throw fields.invalid("a time must be at most " + LeaseHolder.MAX_MILLIS + " ms");
            }
            return new Register(
                    fields.id(), fields.member(), fields.nonNegative("holder"), lease, stale);
        }

        /** Returns whether the node will serve nothing from its cache. */
        public boolean isRemoval() {
            return leaseMillis == 0 && staleMillis == 0;
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "register", id);
            RequestText.member(sink, member);
            sink.ascii(",\"holder\":").number(holder);
            sink.ascii(",\"lease_ms\":").number(leaseMillis);
            sink.ascii(",\"stale_ms\":").number(staleMillis).write('}');
        }
    }

    /**
     * Acknowledges purges and requests a lease; servers only. The leader handles it like a
     * linearizable read.
     *
     * @param holder the index of the member's {@link LeaseHolder}
     * @param applied the log index that its edge has applied
     * @param found the latest purges up to that index that covered an object on its edge
     */
    record Renew(long id, int member, long holder, long applied, List<Long> found)
            implements LeaseRequest {
        /** The maximum number of purges in a request. */
        public static final int MAX_FOUND = 1024;

        /** Copies the list. */
        public Renew {
            found = List.copyOf(found);
        }

        static Renew read(RequestFields fields) throws WireException {
            int member = fields.member();
            long applied = fields.nonNegative("applied");
            List<Long> found = fields.has("found") ? fields.numbers("found") : List.of();
            if (found == null || found.size() > MAX_FOUND) {
                throw fields.invalid(
                        "\"found\" must be a list of at most " + MAX_FOUND + " integers");
            }
            return new Renew(fields.id(), member, fields.nonNegative("holder"), applied, found);
        }

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "lease", id);
            RequestText.member(sink, member);
            sink.ascii(",\"holder\":").number(holder).ascii(",\"applied\":").number(applied);
            RequestText.numbers(sink, "found", found);
            sink.write('}');
        }
    }

    /** Removes the {@link LeaseHolder} of a node that an operator knows to be dead. */
    record Fence(long id, int member) implements LeaseRequest, Request.Write {
        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "fence", id);
            RequestText.member(sink, member);
            sink.write('}');
        }
    }

    /** Asks which nodes may still serve what the purges up to a log index cover. */
    record Pending(long id, long index) implements LeaseRequest {
        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "pending", id);
            sink.ascii(",\"index\":").number(index).write('}');
        }
    }
}
