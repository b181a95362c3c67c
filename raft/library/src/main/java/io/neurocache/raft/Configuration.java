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
 * The members of a cluster (§6).
 *
 * <p>While {@code outgoing} is not empty the configuration is joint: elections and commits need a
 * majority of the {@code voters} and a majority of the {@code outgoing} ones. Learners receive the
 * log but do not count towards either.
 *
 * <p>All sets are sorted, so iteration is deterministic.
 *
 * @param voters the servers with a vote; while the configuration is joint, the voters of the new
 *     one
 * @param outgoing the voters of the old configuration while this one is joint, otherwise empty
 * @param learners servers that receive the log but have no vote
 * @param addresses the addresses of members that were added to a running cluster. The initial
 *     members find each other through their configuration files
 * @param directoryIds the ID of each voter's data directory, a random number that reveals a voter
 *     that has lost its disk. Empty until the first entry of a cluster
 * @param clusterId the ID of the cluster, by which servers recognise data of another one: the
 *     directory ID of its first leader. 0 until the first entry
 * @param joins the servers that have joined by themselves
 * @param recovery the latest recovery from a lost majority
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

    /** The maximum number of members, which bounds every message and loop over them. */
    public static final int MAX_MEMBERS = 256;

    /** The maximum number of voters, whose progress must fit into a page of the disk. */
    public static final int MAX_VOTERS = 64;

    /** The configuration of a server that has not joined a cluster yet. */
    public static final Configuration EMPTY = of(List.of());

    /**
     * Copies the sets. Checks that no learner has a vote, that every address belongs to a member,
     * and every directory to a voter.
     */
    public Configuration {
        voters = copy(voters, MAX_VOTERS);
        outgoing = copy(outgoing, MAX_VOTERS);
        learners = copy(learners, MAX_MEMBERS);
        for (int learner : learners) {
            Check.argument(!voters.contains(learner), "a learner cannot be a voter", learner);
        }
        Check.argument(
                !voters.isEmpty() || (outgoing.isEmpty() && learners.isEmpty()),
                "a configuration with members needs a voter");
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        for (int id : addresses.keySet()) {
            boolean isMember =
                    voters.contains(id) || outgoing.contains(id) || learners.contains(id);
            Check.argument(isMember, "the address belongs to no member", id);
        }
        directoryIds = Collections.unmodifiableSortedMap(new TreeMap<>(directoryIds));
        for (int id : directoryIds.keySet()) {
            boolean isVoter = voters.contains(id) || outgoing.contains(id);
            Check.argument(isVoter, "the directory belongs to no voter", id);
        }
    }

    /** Creates a configuration without IDs of directories and of the cluster. */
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

    /** Creates a configuration without addresses and IDs. */
    public Configuration(
            SortedSet<Integer> voters, SortedSet<Integer> outgoing, SortedSet<Integer> learners) {
        this(voters, outgoing, learners, Collections.emptySortedMap());
    }

    /** Returns a configuration with voters only. */
    public static Configuration of(Collection<Integer> voters) {
        return new Configuration(
                new TreeSet<>(voters), Collections.emptySortedSet(), Collections.emptySortedSet());
    }

    /**
     * Returns the joint configuration for the change from {@code old} to this one. Both sets of
     * voters count, and the learners are already those of this one.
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
     * Returns this configuration with the cluster's ID and the directory IDs of its voters. A voter
     * keeps the one that it has in {@code old}, so that the loss of its disk does not go unnoticed.
     *
     * @param current the IDs of the directories that the servers have now
     */
    Configuration withIds(Configuration old, Map<Integer, Long> current) {
        SortedMap<Integer, Long> both = new TreeMap<>(current);
        both.putAll(old.directoryIds);
        both.keySet().retainAll(voters);
        return new Configuration(
                voters, outgoing, learners, addresses, both, old.clusterId, joins, recovery);
    }

    /**
     * Returns this configuration as the first one of a cluster.
     *
     * @param leader the first leader, a voter
     * @param directoryId the ID of its data directory
     */
    public Configuration foundedBy(int leader, long directoryId) {
        SortedMap<Integer, Long> all = new TreeMap<>(directoryIds);
        all.put(leader, directoryId);
        return new Configuration(
                voters, outgoing, learners, addresses, all, directoryId, joins, recovery);
    }

    /** Returns the configuration that follows a joint one: the old voters no longer count. */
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
     * Returns the target of a change, whose members without a vote are learners. The leader adds
     * the IDs, and the joint configuration in between.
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

    public Configuration withLearner(int id) {
        SortedSet<Integer> members = new TreeSet<>(all());
        members.add(id);
        return withRoles(voters, members);
    }

    public Configuration withVoter(int id) {
        SortedSet<Integer> more = new TreeSet<>(voters);
        more.add(id);
        return withRoles(more, all());
    }

    public Configuration without(int id) {
        return withRoles(
                voters.stream().filter(each -> each != id).toList(),
                all().stream().filter(each -> each != id).toList());
    }

    /** Returns a copy with these addresses, as far as they are those of members. */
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

    /** Returns a copy with another list of the servers that have joined. */
    public Configuration withJoins(Joins other) {
        return new Configuration(
                voters, outgoing, learners, addresses, directoryIds, clusterId, other, recovery);
    }

    /** Returns a copy with another record of the latest recovery. */
    public Configuration withRecovery(Recovery other) {
        return new Configuration(
                voters, outgoing, learners, addresses, directoryIds, clusterId, joins, other);
    }

    /** Returns whether commits and elections need two majorities. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Returns whether the server has a vote, in the old or the new configuration. */
    public boolean isVoter(int id) {
        return voters.contains(id) || outgoing.contains(id);
    }

    /** Returns whether the server is a member and so receives the log. */
    public boolean contains(int id) {
        return isVoter(id) || learners.contains(id);
    }

    /** Returns all members, in order. */
    public SortedSet<Integer> all() {
        SortedSet<Integer> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        return Collections.unmodifiableSortedSet(all);
    }

    /** Returns the members and their roles, for operators. */
    public String describe() {
        return "voters "
                + names(voters)
                + (isJoint() ? " (before: " + names(outgoing) + ")" : "")
                + (learners.isEmpty() ? "" : "; learners " + names(learners));
    }

    /** Returns ids as a list for operators, such as "n1, n2". */
    public static String names(Collection<Integer> ids) {
        return ids.stream().map(id -> "n" + id).collect(Collectors.joining(", "));
    }

    private static SortedSet<Integer> copy(SortedSet<Integer> members, int max) {
        if (members.size() > max) {
            throw new IllegalArgumentException(
                    "a cluster can have at most %s members of this kind, not %s"
                            .formatted(max, members.size()));
        }
        for (int id : members) {
            if (id < 1) {
                throw new IllegalArgumentException("a server id must be at least 1, not " + id);
            }
        }
        return Collections.unmodifiableSortedSet(new TreeSet<>(members));
    }
}
