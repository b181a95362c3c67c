package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.RaftNode;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Adds and replaces voters as the guide says, and waits for the result. Single-threaded. */
final class MemberOperator {
    private static final int TIMEOUT_SECONDS = 30;

    private final ServerLife life;
    private final Visitors visitors;

    MemberOperator(ServerLife life, Visitors visitors) {
        this.life = life;
        this.visitors = visitors;
    }

    /** Removes a server that has lost its disk, and adds it again. */
    void addAgain(int id) {
        remove(id);
        if (life.plan().isGrown()) {
            life.host(id).cutOffTwice();
        }
        add(id);
    }

    void remove(int id) {
        insist(
                "n" + id + " is not removed",
                () -> new MemberRequest.RemoveMember(1, id),
                () -> life.leader() != 0 && !life.configuration().contains(id));
    }

    void drain(int id) {
        visitors.visit(life.leader()).send(new EdgeRequest.Drain(1, id, true));
    }

    void add(int id) {
        Request add =
                new MemberRequest.AddMember(
                        1, id, Network.host(id) + ":" + Network.PORT, "", false);
        Request promote = new MemberRequest.PromoteMember(1, id);
        insist(
                "n" + id + " is not added",
                // A member that does not catch up in time stays a learner.
                () -> life.configuration().learners().contains(id) ? promote : add,
                () -> hasCommittedVoter(id));
    }

    void addLearner(int id) {
        insist(
                "n" + id + " is not added",
                () ->
                        new MemberRequest.AddMember(
                                1, id, Network.host(id) + ":" + Network.PORT, "", true),
                () -> life.configuration().contains(id) && isConfigurationCommitted());
    }

    private boolean hasCommittedVoter(int id) {
        if (!life.configuration().voters().contains(id) || life.configuration().isJoint()) {
            return false;
        }
        return isConfigurationCommitted();
    }

    private boolean isConfigurationCommitted() {
        RaftNode leader = life.member(life.leader());
        return leader.commitIndex() >= leader.configurationIndex();
    }

    /** Sends a request to the leader, twice a second, until it has an effect. */
    private void insist(String otherwise, Supplier<Request> request, BooleanSupplier hasEffect) {
        repeat(request, hasEffect);
        life.await(otherwise, TIMEOUT_SECONDS, hasEffect);
    }

    private void repeat(Supplier<Request> request, BooleanSupplier hasEffect) {
        if (hasEffect.getAsBoolean()) {
            return;
        }
        if (life.leader() != 0) {
            visitors.visit(life.leader()).send(request.get());
        }
        life.world().after(World.SECOND / 2, () -> repeat(request, hasEffect));
    }
}
