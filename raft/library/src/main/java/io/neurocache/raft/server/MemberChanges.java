package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out changes of the members that clients request from this leader, one at a time.
 *
 * <p>A new voter joins as a learner and is promoted once it has caught up. A voter without the log
 * would count towards majorities that it cannot serve.
 */
public final class MemberChanges {
    private static final Logger log = LoggerFactory.getLogger(MemberChanges.class);

    /** How long requests of this server itself may take. */
    private static final long OWN_NANOS = 3_000_000_000L;

    /** The reply to a change that has to wait for another one. */
    public static final ErrorReply BUSY =
            ErrorReply.overloaded("another membership change is in progress");

    /** The reply to a request for one member too many. */
    public static final ErrorReply FULL =
            new ErrorReply(
                    ErrorCode.INVALID_REQUEST,
                    "a cluster has at most " + Configuration.MAX_MEMBERS + " members");

    private static final String TOO_MANY_VOTERS =
            "a cluster has at most " + Configuration.MAX_VOTERS + " voters";

    /** The header of a snapshot has 64 KiB for the whole configuration. */
    private static final int MAX_ADDRESS_BYTES = 48 << 10;

    private static final ErrorReply NOT_CONFIRMED =
            new ErrorReply(ErrorCode.TIMEOUT, "the change was not confirmed in time");

    private static final ErrorReply NOT_CAUGHT_UP =
            new ErrorReply(
                    ErrorCode.TIMEOUT,
                    "the new member is still catching up; it is a learner and can be promoted"
                            + " later");

    private final RaftNode node;
    private final Supplier<SortedMap<Integer, MemberEndpoints>> addresses;
    private final IntFunction<String> rejections;
    private final LongSupplier nextId;
    private final Consumer<Event> core;
    private @Nullable Change change;
    private @Nullable Transfer transfer;
    private int passed;

    private static final class Change {
        final Confirmation request;
        final long proposalId;

        /** The learner to promote next, or {@link HardState#NONE}. */
        final int newVoter;

        /** The index of the change in the log; 0 before it is appended. */
        long fromIndex;

        /** Whether the new learner has been added, and waits for its promotion. */
        boolean isCatchingUp;

        Change(Confirmation request, long proposalId, int newVoter) {
            this.request = request;
            this.proposalId = proposalId;
            this.newVoter = newVoter;
        }
    }

    /** A transfer of leadership in progress; to {@link HardState#NONE} for any other member. */
    private record Transfer(Confirmation request, long proposalId, int to) {}

    private record OwnRequest(String what, long deadlineNanos) implements Confirmation {
        @Override
        public void confirmed(long index) {
            log.info("{} is done", what);
        }

        @Override
        public void failed(ErrorReply reason) {
            log.warn("{} failed: {}", what, reason.message());
        }
    }

    /** {@code rejections} returns why a member cannot join; empty if nothing is known. */
    MemberChanges(
            RaftNode node,
            Supplier<SortedMap<Integer, MemberEndpoints>> addresses,
            IntFunction<String> rejections,
            LongSupplier nextId,
            Consumer<Event> core) {
        this.node = node;
        this.addresses = addresses;
        this.rejections = rejections;
        this.nextId = nextId;
        this.core = core;
    }

    /**
     * Returns the members after the change in progress, if any. The core rejects a second change
     * until the first one is complete.
     */
    private Configuration members() {
        return node.configuration().withoutOutgoing();
    }

    /**
     * Adds a server to the cluster.
     *
     * @param isLearner whether it stays a learner; else it becomes a voter once it has caught up
     */
    public void add(
            int member, MemberEndpoints endpoints, boolean isLearner, Confirmation request) {
        Configuration now = members();
        OptionalInt sameAddress = memberAt(endpoints.raft());
        if (now.contains(member)) {
            reject(request, "n" + member + " is already a member");
        } else if (sameAddress.isPresent()) {
            reject(request, "n" + sameAddress.getAsInt() + " has this address");
        } else if (now.all().size() >= Configuration.MAX_MEMBERS) {
            request.failed(FULL);
        } else if (!isLearner && now.voters().size() >= Configuration.MAX_VOTERS) {
            reject(request, TOO_MANY_VOTERS);
        } else {
            int newVoter = isLearner ? HardState.NONE : member;
            // All addresses are included, as the new member does not know the others.
            begin(
                    request,
                    newVoter,
                    byOperator(now, member)
                            .withLearner(member)
                            .withAddresses(addresses.get())
                            .withAddresses(Map.of(member, endpoints)));
        }
    }

    /** Records that an operator has chosen the role of a member, which may have joined earlier. */
    private static Configuration byOperator(Configuration members, int member) {
        return members.withJoins(members.joins().without(member));
    }

    private OptionalInt memberAt(String raftAddress) {
        return addresses.get().entrySet().stream()
                .filter(each -> each.getValue().raft().equals(raftAddress))
                .mapToInt(Map.Entry::getKey)
                .findFirst();
    }

    public void promote(int member, Confirmation request) {
        Configuration now = members();
        if (!now.learners().contains(member)) {
            reject(request, "n" + member + " is not a learner");
        } else if (now.voters().size() >= Configuration.MAX_VOTERS) {
            reject(request, TOO_MANY_VOTERS);
        } else {
            begin(request, HardState.NONE, byOperator(now, member).withVoter(member));
        }
    }

    /** Removes a member, or stops looking for one that was lost in a recovery. */
    public void remove(int member, Confirmation request) {
        Configuration now = members();
        MemberEndpoints lost = now.recovery().lost().get(member);
        if (lost != null) {
            begin(
                    request,
                    HardState.NONE,
                    now.withRecovery(now.recovery().without(Map.of(member, lost))));
        } else if (!now.contains(member)) {
            request.failed(new ErrorReply(ErrorCode.NOT_FOUND, "n" + member + " is not a member"));
        } else if (now.voters().equals(Set.of(member))) {
            reject(request, "n" + member + " is the last voter");
        } else {
            begin(request, HardState.NONE, now.without(member));
        }
    }

    /** Changes the members to any target. Returns whether the change is now in the log. */
    public boolean change(Configuration target, Confirmation request) {
        long before = node.configurationIndex();
        begin(request, HardState.NONE, target);
        return node.configurationIndex() > before;
    }

    /** Transfers leadership; to the most up-to-date member for {@link HardState#NONE}. */
    public void transferLeadership(int member, Confirmation request) {
        if (transfer != null) {
            request.failed(BUSY);
        } else if (member == node.id() && node.leader() == node.id()) {
            // A retry by a server that forwards an operator's request, after the transfer.
            request.confirmed(0);
        } else if (!rejections.apply(member).isEmpty()) {
            reject(request, "n" + member + " cannot lead: " + rejections.apply(member));
        } else {
            long id = nextId.getAsLong();
            transfer = new Transfer(request, id, member);
            core.accept(new Event.TransferRequested(id, member));
        }
    }

    /** Asks another voter to lead, because this server's disk is full. Each call asks the next. */
    void passLeadership(long nowNanos) {
        List<Integer> others = new ArrayList<>(members().voters());
        others.removeIf(id -> id == node.id());
        if (transfer == null && !others.isEmpty()) {
            int to = others.get((node.id() + passed) % others.size());
            passed++;
            String what = "n%d has a full disk: passing leadership to n%d".formatted(node.id(), to);
            transferLeadership(to, new OwnRequest(what, nowNanos + OWN_NANOS));
        }
    }

    private void begin(Confirmation request, int newVoter, Configuration target) {
        if (change != null) {
            request.failed(BUSY);
            return;
        }
        int addressBytes =
                Stream.concat(
                                target.addresses().values().stream(),
                                target.recovery().lost().values().stream())
                        .mapToInt(each -> ByteString.utf8(each.raft() + each.service()).length())
                        .sum();
        if (addressBytes > MAX_ADDRESS_BYTES) {
            reject(request, "the addresses of all members exceed 48 KiB; use shorter host names");
            return;
        }
        propose(request, newVoter, target);
    }

    private void propose(Confirmation request, int newVoter, Configuration target) {
        change = new Change(request, nextId.getAsLong(), newVoter);
        core.accept(new Event.MembersRequested(change.proposalId, target));
    }

    private static void reject(Confirmation request, String message) {
        request.failed(new ErrorReply(ErrorCode.INVALID_REQUEST, message));
    }

    /** Returns whether the accepted proposal is a change or transfer of this object. */
    boolean accepted(Effect.Accepted accepted) {
        Change pending = change;
        if (pending != null && pending.proposalId == accepted.proposalId()) {
            pending.fromIndex = accepted.firstIndex();
            return true;
        }
        return transfer != null && transfer.proposalId() == accepted.proposalId();
    }

    /**
     * Returns whether the rejected proposal is a change or transfer, and fails it. A promotion is
     * tried again until the deadline.
     */
    boolean rejected(long proposalId, ErrorReply reason) {
        Change pending = change;
        if (pending != null && pending.proposalId == proposalId) {
            boolean isPromotion = members().learners().contains(pending.newVoter);
            boolean isRetryable =
                    reason.code() == ErrorCode.OVERLOADED || reason.code() == ErrorCode.NO_LEADER;
            if (isPromotion && isRetryable) {
                pending.isCatchingUp = true;
            } else {
                change = null;
                pending.request.failed(reason);
            }
            return true;
        }
        Transfer pendingTransfer = transfer;
        if (pendingTransfer != null && pendingTransfer.proposalId() == proposalId) {
            transfer = null;
            pendingTransfer.request().failed(reason);
            return true;
        }
        return false;
    }

    /** Handles a committed configuration. */
    void applied(long index, Configuration configuration) {
        Change pending = change;
        if (pending == null
                || pending.fromIndex == 0
                || index < pending.fromIndex
                || configuration.isJoint()) {
            return;
        }
        if (configuration.learners().contains(pending.newVoter)) {
            pending.isCatchingUp = true;
        } else {
            change = null;
            pending.request.confirmed(0);
        }
    }

    /** Promotes the new learner if it has caught up, or removes it again if it cannot join. */
    void promoteIfDue(long nowNanos) {
        Change pending = change;
        if (pending == null || !pending.isCatchingUp) {
            return;
        }
        int member = pending.newVoter;
        String rejection = rejections.apply(member);
        if (!rejection.isEmpty()) {
            change = null;
            reject(pending.request, "n" + member + " cannot join: " + rejection);
            String what = "removing n" + member + " again";
            begin(
                    new OwnRequest(what, nowNanos + OWN_NANOS),
                    HardState.NONE,
                    members().without(member));
        } else if (node.peers().stream()
                .anyMatch(peer -> peer.id() == member && peer.matchIndex() >= node.commitIndex())) {
            propose(pending.request, member, members().withVoter(member));
        }
    }

    /**
     * Handles the end of leadership. A leader that was removed knows that the change is committed.
     * The outcome of any other change is unknown.
     */
    void steppedDown(StepDownCause cause) {
        Change pending = change;
        if (pending != null) {
            change = null;
            end(pending.request, cause == StepDownCause.REMOVED);
        }
    }

    /** Completes a transfer. It has failed if another server than the requested one leads. */
    void leaderChanged(int leader) {
        Transfer ended = transfer;
        if (ended != null && leader != HardState.NONE) {
            transfer = null;
            boolean isAny = ended.to() == HardState.NONE && leader != node.id();
            end(ended.request(), isAny || leader == ended.to());
        }
    }

    private static void end(Confirmation request, boolean isDone) {
        if (isDone) {
            request.confirmed(0);
        } else {
            request.failed(NOT_CONFIRMED);
        }
    }

    void expire(long nowNanos) {
        Change pending = change;
        if (pending != null && pending.request.deadlineNanos() - nowNanos <= 0) {
            change = null;
            pending.request.failed(pending.isCatchingUp ? NOT_CAUGHT_UP : NOT_CONFIRMED);
        }
        Transfer pendingTransfer = transfer;
        if (pendingTransfer != null && pendingTransfer.request().deadlineNanos() - nowNanos <= 0) {
            transfer = null;
            pendingTransfer.request().failed(NOT_CONFIRMED);
        }
    }
}
