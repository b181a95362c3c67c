package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.MemberEndpoints;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the configuration that a change of one member leads to. The core adds the IDs of the
 * cluster and its directories, and the joint configuration in between.
 *
 * <p>Stateless; safe from any thread.
 */
final class TargetConfigurations {
    private static final SortedSet<Integer> NO_MEMBERS = Collections.emptySortedSet();

    private TargetConfigurations() {}

    /** Adds a learner. All addresses are included, as the new member does not know the others. */
    static Configuration withLearner(
            Configuration now,
            int member,
            MemberEndpoints memberEndpoints,
            Map<Integer, MemberEndpoints> addresses) {
        SortedSet<Integer> learners = new TreeSet<>(now.learners());
        learners.add(member);
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(addresses);
        known.keySet().removeIf(id -> !now.contains(id));
        known.put(member, memberEndpoints);
        return new Configuration(now.voters(), NO_MEMBERS, learners, known);
    }

    /** Makes a learner a voter. */
    static Configuration withVoter(Configuration now, int member) {
        SortedSet<Integer> voters = new TreeSet<>(now.voters());
        SortedSet<Integer> learners = new TreeSet<>(now.learners());
        voters.add(member);
        learners.remove(member);
        return new Configuration(voters, NO_MEMBERS, learners, now.addresses());
    }

    /** Removes a voter or a learner. */
    static Configuration without(Configuration now, int member) {
        SortedSet<Integer> voters = new TreeSet<>(now.voters());
        SortedSet<Integer> learners = new TreeSet<>(now.learners());
        SortedMap<Integer, MemberEndpoints> known = new TreeMap<>(now.addresses());
        voters.remove(member);
        learners.remove(member);
        known.remove(member);
        return new Configuration(voters, NO_MEMBERS, learners, known);
    }
}
