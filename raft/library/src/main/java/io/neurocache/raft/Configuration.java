package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The members of a cluster and their roles (Raft paper, §6).
 *
 * <p>A configuration is <em>joint</em> while {@code outgoing} is not empty. Elections and commits
 * then require both a majority of {@code voters} and a majority of {@code outgoing}. Learners
 * receive the log but never count toward a majority.
 *
 * <p>All sets are sorted so that their iteration order is deterministic.
 *
 * @param voters the voting members, or the new set of voters if the configuration is joint
 * @param outgoing the old set of voters if the configuration is joint, and an empty set otherwise
 * @param learners the members that receive the log but do not vote
 * @param addresses the addresses of members that were added to a running cluster. The initial
 *     members find each other through their configuration files.
 * @param directoryIds the random ID of each voter's data directory, used to detect that a voter has
 *     lost its disk. The map is empty until the cluster's first log entry is written.
 * @param clusterId the directory ID of the cluster's first leader, or 0 until the first log entry
 *     is written. Servers use it to recognize data that belongs to a different cluster.
 * @param joins the servers that joined automatically
 * @param recovery the cluster's most recent recovery from the loss of a majority
 */
public record Configuration(
        SortedSet<Integer> voters,
        SortedSet<Integer> outgoing,
        SortedSet<Integer> learners,
        SortedMap<Integer, MemberEndpoints> addresses,
        SortedMap<Integer, Long> directoryIds,
        long clusterId,
        Joins joins,
        Recovery recovery) {

    /**
     * The maximum number of members. It bounds the size of messages that list the members and the
     * cost of iterating over the members.
     */
    public static final int MAX_MEMBERS = 256;

    /**
     * The maximum number of voters. The limit ensures that the persisted progress of all voters
     * fits in one disk page.
     */
    public static final int MAX_VOTERS = 64;

    /** The configuration of a server that has not joined a cluster yet. */
    public static final Configuration EMPTY = of(List.of());

    /**
     * Creates a configuration from copies of the given collections.
     *
     * @throws IllegalArgumentException if a set is too large, an ID is less than 1, a learner is
     *     also a voter, there are members but no voters, an address does not belong to a member, or
     *     a directory ID does not belong to a voter
     */
    public Configuration {
        voters = copy(voters, MAX_VOTERS, "voters");
        outgoing = copy(outgoing, MAX_VOTERS, "outgoing voters");
        learners = copy(learners, MAX_MEMBERS, "learners");
        for (int learner : learners) {
            Check.argument(!voters.contains(learner), "a learner cannot be a voter", learner);
        }
        Check.argument(
                !voters.isEmpty() || (outgoing.isEmpty() && learners.isEmpty()),
                "a configuration with members requires a voter");
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        for (int id : addresses.keySet()) {
            boolean isMember =
                    voters.contains(id) || outgoing.contains(id) || learners.contains(id);
            Check.argument(isMember, "an address was given for a server that is not a member", id);
        }
        directoryIds = Collections.unmodifiableSortedMap(new TreeMap<>(directoryIds));
        for (int id : directoryIds.keySet()) {
            boolean isVoter = voters.contains(id) || outgoing.contains(id);
            Check.argument(
                    isVoter, "a directory ID was given for a server that is not a voter", id);
        }
    }

    /** Creates a configuration that has no directory IDs and no cluster ID. */
    public Configuration(
            SortedSet<Integer> voters,
            SortedSet<Integer> outgoing,
            SortedSet<Integer> learners,
            SortedMap<Integer, MemberEndpoints> addresses) {
        this(
                voters,
                outgoing,
                learners,
                addresses,
                Collections.emptySortedMap(),
                0,
                Joins.NONE,
                Recovery.NONE);
    }

    /** Creates a configuration that has no addresses, directory IDs or cluster ID. */
    public Configuration(
            SortedSet<Integer> voters, SortedSet<Integer> outgoing, SortedSet<Integer> learners) {
        this(voters, outgoing, learners, Collections.emptySortedMap());
    }

    /** Returns a configuration that has the given voters and no learners. */
    public static Configuration of(Collection<Integer> voters) {
        return new Configuration(
                new TreeSet<>(voters), Collections.emptySortedSet(), Collections.emptySortedSet());
    }

    /**
     * Returns the joint configuration for the transition from {@code old} to this configuration.
     * The result contains both sets of voters, but only the new set of learners.
     */
    public Configuration jointFrom(Configuration old) {
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(old.addresses);
        known.putAll(addresses);
        known.keySet().removeIf(id -> !contains(id) && !old.voters.contains(id));
        SortedMap<Integer, Long> both = new TreeMap<>(old.directoryIds);
        both.putAll(directoryIds);
        return new Configuration(
                voters, old.voters, learners, known, both, old.clusterId, joins, recovery);
    }

    /**
     * Returns a copy of this configuration with the cluster ID and the voters' directory IDs filled
     * in. An existing voter keeps the directory ID that is recorded in {@code old}, so that the
     * loss of the voter's disk can still be detected.
     *
     * @param current the ID of the directory that each server currently uses
     */
    Configuration withIds(Configuration old, Map<Integer, Long> current) {
        SortedMap<Integer, Long> both = new TreeMap<>(current);
        both.putAll(old.directoryIds);
        both.keySet().retainAll(voters);
        return new Configuration(
                voters, outgoing, learners, addresses, both, old.clusterId, joins, recovery);
    }

    /**
     * Returns a copy of this configuration for use as a new cluster's first log entry.
     *
     * @param leader the cluster's first leader, which must be a voter
     * @param directoryId the ID of the leader's data directory; this ID also becomes the cluster ID
     */
    public Configuration foundedBy(int leader, long directoryId) {
        SortedMap<Integer, Long> all = new TreeMap<>(directoryIds);
        all.put(leader, directoryId);
        return new Configuration(
                voters, outgoing, learners, addresses, all, directoryId, joins, recovery);
    }

    /**
     * Returns the configuration that succeeds this joint configuration, in which only the new
     * voters count.
     */
    public Configuration withoutOutgoing() {
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(addresses);
        known.keySet().removeIf(id -> !voters.contains(id) && !learners.contains(id));
        SortedMap<Integer, Long> remaining = new TreeMap<>(directoryIds);
        remaining.keySet().retainAll(voters);
        return new Configuration(
                voters,
                Collections.emptySortedSet(),
                learners,
                known,
                remaining,
                clusterId,
                joins,
                recovery);
    }

    /**
     * Returns the target configuration for a membership change. Every member that is not in {@code
     * newVoters} becomes a learner. The leader later fills in the directory and cluster IDs, and
     * switches to a joint configuration first if necessary.
     */
    public Configuration withRoles(Collection<Integer> newVoters, Collection<Integer> members) {
        SortedSet<Integer> others = new TreeSet<>(members);
        others.removeAll(newVoters);
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(addresses);
        known.keySet().retainAll(members);
        return new Configuration(
                        new TreeSet<>(newVoters), Collections.emptySortedSet(), others, known)
                .withJoins(joins)
                .withRecovery(recovery);
    }

    /**
     * Returns the target configuration for adding a server as a learner. An existing member keeps
     * its role.
     */
    public Configuration withLearner(int id) {
        SortedSet<Integer> members = new TreeSet<>(all());
        members.add(id);
        return withRoles(voters, members);
    }

    /** Returns the target configuration for promoting a server to voter. */
    public Configuration withVoter(int id) {
        SortedSet<Integer> more = new TreeSet<>(voters);
        more.add(id);
        return withRoles(more, all());
    }

    /**
     * Returns the target configuration for removing a member.
     *
     * @throws IllegalArgumentException if only learners would remain
     */
    public Configuration without(int id) {
        return withRoles(
                voters.stream().filter(each -> each != id).toList(),
                all().stream().filter(each -> each != id).toList());
    }

    /**
     * Returns a copy with the given addresses added or replaced. Addresses of servers that are not
     * members are ignored.
     */
    public Configuration withAddresses(Map<Integer, MemberEndpoints> changed) {
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(addresses);
        known.putAll(changed);
        known.keySet().retainAll(all());
        return new Configuration(
                voters,
                outgoing,
                learners,
                known,
                directoryIds,
                clusterId,
                joins,
                recovery.without(known));
    }

    /** Returns a copy with the given record of automatically joined servers. */
    public Configuration withJoins(Joins other) {
        return new Configuration(
                voters, outgoing, learners, addresses, directoryIds, clusterId, other, recovery);
    }

    /** Returns a copy with the given recovery record. */
    public Configuration withRecovery(Recovery other) {
        return new Configuration(
                voters, outgoing, learners, addresses, directoryIds, clusterId, joins, other);
    }

    /**
     * Returns whether commits and elections require majorities of both the old and the new voters.
     */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether a single voter is the only member and no change is in progress. */
    boolean isSingleServer() {
        return voters.size() == 1 && learners.isEmpty() && !isJoint();
    }

    /** Returns whether the server is a voter in either the old or the new configuration. */
    public boolean isVoter(int id) {
        return voters.contains(id) || outgoing.contains(id);
    }

    /** Returns whether the server is a voter or a learner. */
    public boolean contains(int id) {
        return isVoter(id) || learners.contains(id);
    }

    /** Returns the IDs of all members in ascending order. */
    public SortedSet<Integer> all() {
        SortedSet<Integer> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        return Collections.unmodifiableSortedSet(all);
    }

    /** Returns a human-readable description of the members and their roles. */
    public String describe() {
        return "voters "
                + names(voters)
                + (isJoint() ? " (before: " + names(outgoing) + ")" : "")
                + (learners.isEmpty() ? "" : "; learners " + names(learners));
    }

    /** Formats server IDs as a human-readable list, such as "n1, n2". */
    public static String names(Collection<Integer> ids) {
        return ids.stream().map(id -> "n" + id).collect(Collectors.joining(", "));
    }

    private static SortedSet<Integer> copy(SortedSet<Integer> members, int max, String role) {
        if (members.size() > max) {
            throw new IllegalArgumentException(
                    "a cluster can have at most %s %s, not %s"
                            .formatted(max, role, members.size()));
        }
        for (int id : members) {
            if (id < 1) {
                throw new IllegalArgumentException("a server ID must be at least 1, not " + id);
            }
        }
        return Collections.unmodifiableSortedSet(new TreeSet<>(members));
    }
}
