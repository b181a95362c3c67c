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
 * Carries out membership changes and leadership transfers on the leader. Only one membership change
 * can be in progress at a time.
 *
 * <p>A new voter first joins as a learner and is promoted once it has caught up. If it became a
 * voter right away, it could increase the size of the majority while still being unable to
 * acknowledge new entries.
 *
 * <p>Each operation reports its outcome to the given {@link Confirmation}. This class is confined
 * to the event loop.
 */
public final class MemberChanges {
    private static final Logger log = LoggerFactory.getLogger(MemberChanges.class);

    /** The timeout for changes and transfers that this server initiates itself. */
    private static final long INTERNAL_TIMEOUT_NANOS = 3_000_000_000L;

    /** The error returned when another change is already in progress. */
    public static final ErrorReply BUSY =
            ErrorReply.overloaded("another membership change is in progress");

    /** The error returned when adding a member would exceed {@link Configuration#MAX_MEMBERS}. */
    public static final ErrorReply FULL =
            new ErrorReply(
                    ErrorCode.INVALID_REQUEST,
                    "a cluster can have at most " + Configuration.MAX_MEMBERS + " members");

    private static final String TOO_MANY_VOTERS =
            "a cluster can have at most " + Configuration.MAX_VOTERS + " voters";

    /**
     * The maximum total size of all member addresses. The entire configuration must fit in a
     * snapshot header, which is limited to 64 KiB.
     */
    private static final int MAX_ADDRESS_BYTES = 48 << 10;

    private static final ErrorReply NOT_CONFIRMED =
            new ErrorReply(ErrorCode.TIMEOUT, "the change was not confirmed in time");

    private static final ErrorReply NOT_CAUGHT_UP =
            new ErrorReply(
                    ErrorCode.TIMEOUT,
                    "the new node is still catching up; it is a learner and can be promoted"
                            + " later");

    private final RaftNode node;
    private final Supplier<SortedMap<Integer, MemberEndpoints>> addresses;
    private final IntFunction<String> rejections;
    private final LongSupplier nextId;
    private final Consumer<Event> core;
    private @Nullable Change change;
    private @Nullable Transfer transfer;
    private int passed;

    /** A membership change in progress. */
    private static final class Change {
        final Confirmation request;
        final long proposalId;

        /** The learner to promote next, or {@link HardState#NONE}. */
        final int newVoter;

        /** The log index of the change, or 0 if it has not been appended yet. */
        long fromIndex;

        /** Whether the new member has been added as a learner and is waiting to be promoted. */
        boolean isCatchingUp;

        Change(Confirmation request, long proposalId, int newVoter) {
            this.request = request;
            this.proposalId = proposalId;
            this.newVoter = newVoter;
        }
    }

    /**
     * A leadership transfer in progress. A target of {@link HardState#NONE} means that any other
     * voter may take over.
     */
    private record Transfer(Confirmation request, long proposalId, int to) {}

    /**
     * A request that this server initiated itself. Its outcome is logged because no client is
     * waiting for it.
     */
    private record InternalRequest(String what, long deadlineNanos) implements Confirmation {
        @Override
        public void confirmed(long index) {
            log.info("{} succeeded", what);
        }

        @Override
        public void failed(ErrorReply reason) {
            log.warn("{} failed: {}", what, reason.message());
        }
    }

    /**
     * Creates an instance that submits its changes to {@code core}.
     *
     * @param rejections returns why a member's connection was rejected, or an empty string if no
     *     rejection is known
     */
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
     * Returns the configuration that will be in effect once any change in progress has completed.
     * The Raft core rejects further changes until then.
     */
    private Configuration members() {
        return node.configuration().withoutOutgoing();
    }

    /**
     * Adds a server to the cluster. The request fails if the ID or address is already in use, or if
     * the cluster is full.
     *
     * @param isLearner true to keep the server as a learner, or false to promote it to voter once
     *     it has caught up
     */
    public void add(
            int member, MemberEndpoints endpoints, boolean isLearner, Confirmation request) {
        Configuration now = members();
        OptionalInt sameAddress = memberAt(endpoints.raft());
        if (now.contains(member)) {
            reject(request, "n" + member + " is already a member");
        } else if (sameAddress.isPresent()) {
            reject(request, "n" + sameAddress.getAsInt() + " already uses this address");
        } else if (now.all().size() >= Configuration.MAX_MEMBERS) {
            request.failed(FULL);
        } else if (!isLearner && now.voters().size() >= Configuration.MAX_VOTERS) {
            reject(request, TOO_MANY_VOTERS);
        } else {
            int newVoter = isLearner ? HardState.NONE : member;
            // Include every member's address, because the new member does not know how to reach the
            // other members.
            begin(
                    request,
                    newVoter,
                    byOperator(now, member)
                            .withLearner(member)
                            .withAddresses(addresses.get())
                            .withAddresses(Map.of(member, endpoints)));
        }
    }

    /**
     * Removes a member from the list of automatically joined servers, because an operator has now
     * chosen its role explicitly.
     */
    private static Configuration byOperator(Configuration members, int member) {
        return members.withJoins(members.joins().without(member));
    }

    private OptionalInt memberAt(String raftAddress) {
        return addresses.get().entrySet().stream()
                .filter(each -> each.getValue().raft().equals(raftAddress))
                .mapToInt(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Promotes a learner to voter. The request fails if the member is not a learner, if it has not
     * caught up, or if the cluster already has the maximum number of voters.
     */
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

    /**
     * Removes a member from the cluster. If a recovery has already excluded the member, the cluster
     * simply stops trying to contact that member. The request fails if the member is unknown or is
     * the last voter.
     */
    public void remove(int member, Confirmation request) {
        Configuration now = members();
        MemberEndpoints lost = now.recovery().lost().get(member);
        if (lost != null) {
            begin(
                    request,
                    HardState.NONE,
                    now.withRecovery(now.recovery().without(Map.of(member, lost))));
        } else if (!now.contains(member) && !isSettled()) {
            // A caller that retries a removal treats NOT_FOUND as success, but the next leader may
            // still discard an uncommitted removal.
            request.failed(BUSY);
        } else if (!now.contains(member)) {
            request.failed(new ErrorReply(ErrorCode.NOT_FOUND, "n" + member + " is not a member"));
        } else if (now.voters().equals(Set.of(member))) {
            reject(request, "n" + member + " is the last voter and cannot be removed");
        } else {
            begin(request, HardState.NONE, now.without(member));
        }
    }

    private boolean isSettled() {
        return !node.configuration().isJoint() && node.configurationIndex() <= node.commitIndex();
    }

    /**
     * Starts a change to an arbitrary target configuration, and returns whether the change was
     * appended to the log.
     */
    public boolean change(Configuration target, Confirmation request) {
        long before = node.configurationIndex();
        begin(request, HardState.NONE, target);
        return node.configurationIndex() > before;
    }

    /**
     * Transfers leadership to the given voter, or to the most up-to-date voter if {@code member} is
     * {@link HardState#NONE}.
     */
    public void transferLeadership(int member, Confirmation request) {
        if (transfer != null) {
            request.failed(BUSY);
        } else if (member == node.id() && node.leader() == node.id()) {
            // This server is already the leader, so report success. This happens when a forwarded
            // request is retried after the transfer has completed.
            request.confirmed(0);
        } else if (!rejections.apply(member).isEmpty()) {
            reject(
                    request,
                    "n" + member + " cannot become the leader: " + rejections.apply(member));
        } else {
            long id = nextId.getAsLong();
            transfer = new Transfer(request, id, member);
            core.accept(new Event.TransferRequested(id, member));
        }
    }

    /**
     * Asks another voter to take over as leader because this server's disk is full. Successive
     * calls cycle through the other voters.
     */
    void passLeadership(long nowNanos) {
        List<Integer> others = new ArrayList<>(members().voters());
        others.removeIf(id -> id == node.id());
        if (transfer == null && !others.isEmpty()) {
            int to = others.get((node.id() + passed) % others.size());
            passed++;
            String what =
                    "n%d has a full disk: transferring leadership to n%d".formatted(node.id(), to);
            transferLeadership(to, new InternalRequest(what, nowNanos + INTERNAL_TIMEOUT_NANOS));
        }
    }

    private void begin(Confirmation request, int newVoter, Configuration target) {
        if (!target.all().containsAll(members().all())) {
            stopWaitingForLearner();
        }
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
            reject(
                    request,
                    "the combined size of the node addresses exceeds 48 KiB; use shorter host"
                            + " names");
            return;
        }
        propose(request, newVoter, target);
    }

    /**
     * Abandons the promotion of a learner that is still catching up. A learner with a mistyped
     * address never catches up, and waiting for it must not prevent an operator from removing that
     * learner or a failed voter.
     */
    private void stopWaitingForLearner() {
        Change pending = change;
        if (pending != null && pending.isCatchingUp) {
            change = null;
            pending.request.failed(NOT_CAUGHT_UP);
        }
    }

    private void propose(Confirmation request, int newVoter, Configuration target) {
        change = new Change(request, nextId.getAsLong(), newVoter);
        core.accept(new Event.MembersRequested(change.proposalId, target));
    }

    private static void reject(Confirmation request, String message) {
        request.failed(new ErrorReply(ErrorCode.INVALID_REQUEST, message));
    }

    /**
     * Records that the core accepted a proposal. Returns false if the proposal is not the pending
     * change or transfer.
     */
    boolean accepted(Effect.Accepted accepted) {
        Change pending = change;
        if (pending != null && pending.proposalId == accepted.proposalId()) {
            pending.fromIndex = accepted.firstIndex();
            return true;
        }
        return transfer != null && transfer.proposalId() == accepted.proposalId();
    }

    /**
     * Fails the pending change or transfer that the core rejected, or returns false if the ID
     * refers to some other proposal. If a new member's promotion was rejected for a temporary
     * reason, the promotion is retried until its deadline instead.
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
            if (reason.code() == ErrorCode.INVALID_REQUEST) {
                reject(
                        pendingTransfer.request(),
                        "leadership can only be transferred to another voter");
            } else {
                pendingTransfer.request().failed(reason);
            }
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

    /**
     * Promotes the new learner if it has caught up, or removes it if its connection was rejected.
     */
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
            String what = "removing n" + member + " after its failed join";
            begin(
                    new InternalRequest(what, nowNanos + INTERNAL_TIMEOUT_NANOS),
                    HardState.NONE,
                    members().without(member));
        } else if (node.isCaughtUp(member)) {
            propose(pending.request, member, members().withVoter(member));
        }
    }

    /**
     * Completes the pending change when this server steps down. If the server stepped down because
     * it was removed, the change is known to be committed. In all other cases, the outcome is
     * unknown.
     */
    void steppedDown(StepDownCause cause) {
        Change pending = change;
        if (pending != null) {
            change = null;
            end(pending.request, cause == StepDownCause.REMOVED);
        }
    }

    /**
     * Completes the pending transfer once a leader is known. The transfer fails if that leader is
     * not the requested server.
     */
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
