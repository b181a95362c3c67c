package io.neurocache.cluster.sim;

import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Leader;
import io.neurocache.raft.Message;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.server.RaftCounters;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The invariants of a cluster of real servers, checked after every turn of an event loop and for
 * every message. They have the same names as the invariants in the simulation of the Raft core.
 * Single-threaded.
 */
final class ServerRules {
    private static final int TURNS_BETWEEN_STATISTICS = 200;

    private final World world;
    private final Map<Long, Integer> leaders = new HashMap<>();
    private final Map<Long, Integer> votes = new HashMap<>();

    /** The latest term in which each server has voted. */
    private final long[] terms;

    private final long[] commitIndices;
    private final long[] checkedTo;
    private final long[] ledTerms;

    /**
     * For each index, the term of the committed entry, which identifies it, and when it was
     * committed.
     */
    private long[] committed = new long[1024];

    private long[] committedIn = new long[1024];
    private long lastCommitted;

    /**
     * The terms of the entries committed after each recovery, keyed by the recovery's term and then
     * by index.
     */
    private final Map<Long, Map<Long, Long>> recovered = new HashMap<>();

    private long turns;

    /** Whether the leader chooses the voters. Only then are its changes checked. */
    private final boolean isJoining;

    /** The highest index that each member has had on disk. */
    private final Map<Integer, Long> stored = new HashMap<>();

    private Configuration members = Configuration.EMPTY;
    private long membersIndex;
    private long changes;

    ServerRules(World world, int maxId, ServerPlan plan) {
        isJoining = plan.isJoining();
        this.world = world;
        terms = new long[maxId + 1];
        commitIndices = new long[maxId + 1];
        checkedTo = new long[maxId + 1];
        ledTerms = new long[maxId + 1];
    }

    long lastCommitted() {
        return lastCommitted;
    }

    /** Returns the latest configuration that is committed and not joint. */
    Configuration committedMembers() {
        return members;
    }

    /** Returns how often the committed configuration has changed. */
    long changes() {
        return changes;
    }

    /** Records that a server has started from its disk. */
    void started(int id, RaftNode node) {
        if (node.currentTerm() < terms[id]) {
            world.violated(
                    "MonotonicTerm",
                    "n%d starts in term %d and was in term %d"
                            .formatted(id, node.currentTerm(), terms[id]));
        }
        commitIndices[id] = 0;
        checkedTo[id] = 0;
    }

    /** Drops the state of a server whose disk was replaced. */
    void replaced(int id) {
        terms[id] = 0;
        votes.keySet().removeIf(key -> key % 256 == id);
    }

    /** Checks a message that a server sends. */
    void sent(int id, Message message) {
        switch (message) {
            case Message.RequestVote vote -> voted(id, vote.term(), vote.from());
            case Message.RequestVoteReply vote when vote.voteGranted() ->
                    voted(id, vote.term(), vote.to());
            case Message.AppendEntriesReply reply ->
                    stored.merge(reply.from(), reply.matchIndex(), Math::max);
            default -> {}
        }
    }

    private void voted(int id, long term, int candidate) {
        terms[id] = Math.max(terms[id], term);
        Integer before = votes.putIfAbsent(term * 256 + id, candidate);
        if (before != null && before != candidate) {
            world.violated(
                    "OneVoteATerm",
                    "n%d votes for n%d and n%d in term %d".formatted(id, before, candidate, term));
        }
    }

    /** Checks a server whose event loop has run. */
    void turned(int id, SimulatedServer server) {
        RaftNode node = server.node();
        if (server.isStopped()) {
            return;
        }
        world.note(node.currentTerm() * 31 + node.commitIndex());
        if (node.currentTerm() >= Recovery.termAfter(0, 0)) {
            checkRecovered(id, node);
            return;
        }
        checkCommits(id, node);
        if (isJoining) {
            checkMembers(node);
        }
        if (node.role() instanceof Leader && ledTerms[id] != node.currentTerm()) {
            ledTerms[id] = node.currentTerm();
            elected(id, node);
        }
        if (++turns % TURNS_BETWEEN_STATISTICS == 0) {
            checkStatistics(id, server);
        }
    }

    /**
     * A recovery may lose committed entries, so only its own servers have to agree with each other.
     */
    private void checkRecovered(int id, RaftNode node) {
        long recovery = node.configuration().recovery().term();
        if (recovery == 0) {
            return;
        }
        Map<Long, Long> history = recovered.computeIfAbsent(recovery, _ -> new HashMap<>());
        for (long index = Math.max(1, node.compactedIndex());
                index <= node.commitIndex();
                index++) {
            if (history.computeIfAbsent(index, node::term) != node.term(index)) {
                world.violated(
                        "StateMachineSafety",
                        "n%d commits another entry %d after the recovery".formatted(id, index));
            }
        }
    }

    private void checkMembers(RaftNode node) {
        stored.merge(node.id(), node.persistedIndex(), Math::max);
        Configuration next = node.configuration();
        long index = node.configurationIndex();
        if (!Set.of(0, 1, 3, 5).contains(next.voters().size())) {
            world.violated("OddVoters", next.describe());
        }
        if (index <= membersIndex
                || index > node.commitIndex()
                || next.isJoint()
                || next.equals(members)) {
            return;
        }
        // The old voters have to store the joint configuration, but not the one after it.
        if (!isOnMajority(next, index)
                || (membersIndex > 0 && !isOnMajority(members, membersIndex + 1))) {
            world.violated(
                    "ChangesHaveMajorities", members.describe() + " became " + next.describe());
        }
        members = next;
        membersIndex = index;
        changes++;
    }

    private boolean isOnMajority(Configuration of, long index) {
        long count =
                of.voters().stream().filter(id -> stored.getOrDefault(id, 0L) >= index).count();
        return 2 * count > of.voters().size();
    }

    /** Checks a server's counters. This runs periodically and before the server stops. */
    void checkStatistics(int id, SimulatedServer server) {
        RaftCounters counters = server.counters();
        if (counters.internalErrors.sum() > 0) {
            world.violated("NoInternalError", "n" + id + " failed to serve a request");
        }
        if (counters.ignoredMessages.sum() > 0) {
            world.violated("NoInvalidMessage", "n" + id + " ignored the message of a server");
        }
    }

    private void checkCommits(int id, RaftNode node) {
        long commitIndex = node.commitIndex();
        if (commitIndex < commitIndices[id] || commitIndex > node.lastIndex()) {
            world.violated(
                    "MonotonicCommit",
                    "n%d has committed %d after %d".formatted(id, commitIndex, commitIndices[id]));
        }
        commitIndices[id] = commitIndex;
        long from = Math.max(checkedTo[id] + 1, Math.max(1, node.compactedIndex()));
        for (long index = from; index <= commitIndex; index++) {
            commit(id, index, node.term(index), node.currentTerm());
        }
        checkedTo[id] = Math.max(checkedTo[id], commitIndex);
    }

    private void commit(int id, long index, long term, long now) {
        if (index > lastCommitted) {
            if (index >= committed.length) {
                committed = Arrays.copyOf(committed, 2 * (int) index);
                committedIn = Arrays.copyOf(committedIn, 2 * (int) index);
            }
            committed[(int) index] = term;
            committedIn[(int) index] = now;
            lastCommitted = index;
        } else if (committed[(int) index] != term) {
            world.violated(
                    "StateMachineSafety",
                    "n%d commits entry %d of term %d, others that of term %d"
                            .formatted(id, index, term, committed[(int) index]));
        }
    }

    private void elected(int id, RaftNode node) {
        Integer other = leaders.putIfAbsent(node.currentTerm(), id);
        if (other != null && other != id) {
            world.violated(
                    "ElectionSafety",
                    "n%d and n%d lead in term %d".formatted(other, id, node.currentTerm()));
        }
        long index = lastCommitted;
        while (index > 0 && committedIn[(int) index] >= node.currentTerm()) {
            index--;
        }
        boolean hasIt =
                index < node.compactedIndex()
                        || (index <= node.lastIndex()
                                && node.term(index) == committed[(int) index]);
        if (!hasIt) {
            world.violated(
                    "LeaderCompleteness",
                    "n%d leads in term %d without the committed entry %d"
                            .formatted(id, node.currentTerm(), index));
        }
    }
}
