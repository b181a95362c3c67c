package io.neurocache.cluster.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Joins;
import io.neurocache.raft.MemberEndpoints;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which members vote and which are dropped, as a pure function of what the leader sees.
 *
 * <ul>
 *   <li>There are one, three or five voters. Each change goes from one such set to the next.
 *   <li>Voters are near the leader, because every write waits for them. They are spread over as
 *       many of the near zones as possible, so that the others outlast the loss of one.
 *   <li>A learner gets a vote once it is <em>stable</em>: it has kept up for some seconds.
 *   <li>A member is <em>lost</em> after a long absence, or when another member has its address. Its
 *       absence counts only then, so restarts change nothing.
 *   <li>Silence never takes a cluster from three voters to one, which would leave acknowledged
 *       writes on a single disk. A removal does.
 * </ul>
 *
 * <p>It touches only members that have {@linkplain Joins joined}, and leaves the voters alone if an
 * operator has chosen one of them. The safety of Raft does not rest on these rules, but on joint
 * consensus. Nor does the purge guarantee: a dropped node stays a lease holder until its time is
 * over.
 *
 * @param members the leader's configuration, which is not joint
 * @param peers all other members
 * @param zones those of the members that have announced one
 * @param maxAbsence the time after which a silent member is lost
 */
record Autopilot(
        Configuration members,
        int leader,
        Map<Integer, Peer> peers,
        Map<Integer, String> zones,
        Duration maxAbsence) {
    private static final int MAX_VOTERS = 5;
    private static final int MIN_REDUNDANT_VOTERS = 3;
    private static final Duration MAX_STABLE_TIME = Duration.ofSeconds(10);

    /** Round trips count in steps of this length, so that noise does not choose the voters. */
    private static final long DISTANCE_STEP_NANOS = 10_000_000;

    /** Zones within this round trip are near. Twice as much for a voter, so that none flaps. */
    private static final long NEAR_NANOS = 20_000_000;

    /** How a member keeps up with the leader. */
    enum State {
        AWAY,
        BEHIND,
        CAUGHT_UP
    }

    /**
     * What the leader sees of another member.
     *
     * @param duration for how long this leader has seen it in this state
     * @param roundTripNanos the round trip of the network; 0 if it is unknown
     */
    record Peer(State state, Duration duration, long roundTripNanos) {}

    /** A change of the members, and a sentence of less than 180 characters for operators. */
    record Decision(Configuration target, String text) {}

    /** Returns the next change, if one is due and has a majority before and after. */
    Optional<Decision> decide() {
        return changeVoters().or(this::dropLearner).filter(this::hasMajorities);
    }

    private Optional<Decision> changeVoters() {
        Set<Integer> voters = members.voters();
        List<Integer> eligible =
                members.all().stream()
                        .filter(id -> voters.contains(id) ? !isLost(id) : isStable(id))
                        .toList();
        Set<Integer> next = best(eligible);
        boolean losesRedundancy =
                next.size() < MIN_REDUNDANT_VOTERS && voters.size() >= MIN_REDUNDANT_VOTERS;
        if (!managesVoters() || next.equals(voters) || losesRedundancy) {
            return Optional.empty();
        }
        List<Integer> lost = voters.stream().filter(this::isLost).toList();
        String reason =
                lost.isEmpty()
                        ? next.size() == voters.size()
                                ? "they are nearer, or in more zones"
                                : eligible.size() + " nodes are available"
                        : lost.stream().map(this::whyLost).collect(Collectors.joining(" and "));
        return Optional.of(
                new Decision(
                        drop(withVoters(next), lost),
                        "the voters are now " + Configuration.names(next) + ", because " + reason));
    }

    private Optional<Decision> dropLearner() {
        return members.learners().stream()
                .filter(this::isLost)
                .findFirst()
                .map(id ->
                        new Decision(
                                drop(members, List.of(id)),
                                "n" + id + " is no longer a member, because " + whyLost(id)));
    }

    /**
     * Returns the members after a voter has left, with an odd number of voters. Empty if an
     * operator chooses the voters, or if no other member can vote.
     */
    Optional<Configuration> without(int voter) {
        Set<Integer> next =
                best(
                        members.all().stream()
                                .filter(id -> id != voter && members.joins().contains(id))
                                .filter(id ->
                                        members.isVoter(id) ? !isLost(id) : is(id, State.CAUGHT_UP))
                                .toList());
        return managesVoters() && members.isVoter(voter) && !next.isEmpty()
                ? Optional.of(withVoters(next).without(voter))
                : Optional.empty();
    }

    private boolean managesVoters() {
        return members.voters().stream().allMatch(members.joins()::contains);
    }

    /**
     * Returns as many voters as possible. The last keys prefer the lowest ordinals of a
     * StatefulSet, which a scale-down stops last.
     */
    private Set<Integer> best(List<Integer> eligible) {
        int odd = eligible.size() % 2 == 1 ? eligible.size() : Math.max(0, eligible.size() - 1);
        Set<Integer> chosen = new TreeSet<>();
        Comparator<Integer> order =
                Comparator.<Integer, Boolean>comparing(id -> id != leader)
                        .thenComparing(id -> !eligible.contains(leader) && is(id, State.AWAY))
                        .thenComparing(this::isFar)
                        .thenComparingLong(id ->
                                chosen.stream()
                                        .filter(other -> zone(other).equals(zone(id)))
                                        .count())
                        .thenComparing(id -> !members.isVoter(id))
                        .thenComparing(id -> is(id, State.AWAY))
                        .thenComparing(id -> members.voters().stream().noneMatch(sameAddress(id)))
                        .thenComparingLong(id -> roundTripNanos(id) / DISTANCE_STEP_NANOS)
                        .thenComparingInt(id -> address(id).length())
                        .thenComparing(this::address);
        while (chosen.size() < Math.min(odd, MAX_VOTERS)) {
            chosen.add(
                    eligible.stream().filter(id -> !chosen.contains(id)).min(order).orElseThrow());
        }
        return chosen;
    }

    private Configuration withVoters(Set<Integer> voters) {
        return members.withRoles(voters, members.all());
    }

    /** Removes members, which may join again. */
    private static Configuration drop(Configuration from, Collection<Integer> ids) {
        Configuration result = from;
        for (int id : ids) {
            result = result.without(id).withJoins(result.joins().without(id));
        }
        return result;
    }

    private boolean hasMajorities(Decision decision) {
        return hasMajority(members.voters()) && hasMajority(decision.target().voters());
    }

    private boolean hasMajority(Set<Integer> voters) {
        return 2 * voters.stream().filter(id -> !is(id, State.AWAY)).count() > voters.size();
    }

    private boolean isStable(int id) {
        Duration quarter = maxAbsence.dividedBy(4);
        Duration least = quarter.compareTo(MAX_STABLE_TIME) < 0 ? quarter : MAX_STABLE_TIME;
        return members.joins().contains(id) && hasBeen(id, State.CAUGHT_UP, least);
    }

    private boolean isLost(int id) {
        return members.joins().contains(id)
                && is(id, State.AWAY)
                && (hasBeen(id, State.AWAY, maxAbsence) || successor(id).isPresent());
    }

    private String whyLost(int id) {
        return successor(id)
                .map(other -> "n%d has the address of n%d".formatted(other, id))
                .orElse("n%d has been away for %d s".formatted(id, maxAbsence.toSeconds()));
    }

    /** Returns the node at the address of a member. To inherit a vote, it must be stable. */
    private Optional<Integer> successor(int id) {
        Stream<Integer> candidates =
                members.isVoter(id)
                        ? members.learners().stream().filter(this::isStable)
                        : members.all().stream().filter(other -> !is(other, State.AWAY));
        return candidates.filter(sameAddress(id)).findAny();
    }

    private Predicate<Integer> sameAddress(int id) {
        return other -> address(other).equals(address(id));
    }

    private boolean is(int id, State state) {
        return hasBeen(id, state, Duration.ZERO);
    }

    private boolean hasBeen(int id, State state, Duration time) {
        Peer peer = peers.get(id);
        return peer != null && peer.state() == state && peer.duration().compareTo(time) >= 0;
    }

    private boolean isFar(int id) {
        return !zone(id).equals(zone(leader))
                && roundTripNanos(id) > (members.isVoter(id) ? 2 : 1) * NEAR_NANOS;
    }

    private String zone(int id) {
        return zones.getOrDefault(id, "");
    }

    private long roundTripNanos(int id) {
        Peer peer = peers.get(id);
        return peer == null ? 0 : peer.roundTripNanos();
    }

    private String address(int id) {
        MemberEndpoints endpoints = members.addresses().get(id);
        return endpoints == null ? "" : endpoints.raft();
    }
}
