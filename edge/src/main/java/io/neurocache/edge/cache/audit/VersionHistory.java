package io.neurocache.edge.cache.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The versions of one page that the origin has recently sent, and who received each. Two responses
 * cannot show why a page differs, but a sequence can:
 *
 * <ul>
 *   <li>After an <i>edit</i>, everyone gets the new version, and the old one does not return.
 *   <li>On a <i>personalized</i> page, the versions alternate, but each requester keeps their own.
 *   <li>On a <i>random</i> page, the versions alternate even for the same requester.
 * </ul>
 *
 * <p>The node is one more requester. Its own requests only supply the repeated visits that the
 * traffic may lack. This class is not thread-safe.
 */
final class VersionHistory {
    /** The requester that stands for the node's own anonymous requests. */
    static final long NODE = 0;

    private static final int MAX_VISITS = 64;

    /** The highest probability of a coincidence at which a page is called personalized. */
    private static final double MAX_CHANCE = 0.001;

    /** How many responses must equal their predecessor before a change is called an edit. */
    private static final int STEADY_RESPONSES = 6;

    private final List<Visit> visits = new ArrayList<>();
    private OptionalLong copy = OptionalLong.empty();
    private boolean isRandom;
    private boolean isPersonalized;

    /** The version of the page that one requester received. */
    private record Visit(long requester, long version) {}

    void add(long requester, long version) {
        int previous = lastVisitOf(requester, visits.size());
        if (previous >= 0 && versionAt(previous) != version) {
            int first = firstVisitWith(version);
            // The node asks right after a visitor, who would already have received an edited
            // version.
            isRandom |= first < 0 ? requester == NODE : first < previous;
            isPersonalized = false;
        }
        visits.add(new Visit(requester, version));
        if (visits.size() > MAX_VISITS) {
            visits.removeFirst();
        }
        // The finding outlasts its evidence, until an edit or a long run of equal responses.
        isPersonalized =
                (isPersonalized || followsRequesters())
                        && visits.size() - startOfRun(visits.size() - 1) < MAX_VISITS;
    }

    /**
     * Adds the version of a cached copy, whose requester is unknown, unless it is already listed. A
     * copy is added only once, because it would otherwise seem to return when it is forgotten.
     */
    void addCopy(long version) {
        if (!copy.equals(OptionalLong.of(version)) && firstVisitWith(version) < 0) {
            add(/* requester= */ version, version);
        }
        copy = OptionalLong.of(version);
    }

    /** Returns whether the same request has been seen to get different versions without an edit. */
    boolean isRandom() {
        return isRandom;
    }

    boolean isPersonalized() {
        return isPersonalized && !isRandom;
    }

    /**
     * Returns whether requesters have kept their versions, while others got different ones, too
     * often for a page that picks its version at random.
     */
    private boolean followsRequesters() {
        double chance = 1;
        for (int at = 1; at < visits.size(); at++) {
            int previous = lastVisitOf(visits.get(at).requester(), at);
            if (previous >= 0 && versionAt(previous) != versionAt(at)) {
                chance = 1;
            } else if (previous >= 0 && startOfRun(at) > previous) {
                chance *= chanceOf(visits.get(at));
            }
        }
        return chance <= MAX_CHANCE;
    }

    /**
     * Estimates from the other requesters' visits how often a random page would have this version.
     */
    private double chanceOf(Visit visit) {
        // Laplace's rule of succession keeps the estimate cautious while there are few visits.
        double same = 1;
        double all = 2;
        for (Visit other : visits) {
            if (other.requester() != visit.requester()) {
                all++;
                same += other.version() == visit.version() ? 1 : 0;
            }
        }
        return same / all;
    }

    /** Returns whether a version has returned after a different one. */
    boolean alternates() {
        return IntStream.range(1, visits.size())
                .anyMatch(at ->
                        versionAt(at) != versionAt(at - 1) && firstVisitWith(versionAt(at)) < at);
    }

    /** Returns whether the latest version has replaced the earlier ones for everyone. */
    boolean isEdited() {
        int start = startOfRun(visits.size() - 1);
        List<Visit> run = visits.subList(start, visits.size());
        long latest = run.getLast().requester();
        boolean isForEveryone =
                lastVisitOf(latest, start) >= 0
                        || run.stream().anyMatch(visit -> visit.requester() != latest);
        long steady =
                IntStream.range(1, visits.size())
                        .filter(at -> versionAt(at) == versionAt(at - 1))
                        .count();
        return !isRandom
                && !alternates()
                && isRepeated()
                && isForEveryone
                && steady >= STEADY_RESPONSES;
    }

    /** Returns whether the last two responses had the same version. */
    boolean isRepeated() {
        return startOfRun(visits.size() - 1) < visits.size() - 1;
    }

    /** Returns whether the node has requested the page since the latest change of version. */
    boolean isSampled() {
        return lastVisitOf(NODE, visits.size()) >= startOfRun(visits.size() - 1);
    }

    /** Returns where the run of equal versions that ends at a position begins. */
    private int startOfRun(int end) {
        int start = end;
        while (start > 0 && versionAt(start - 1) == versionAt(end)) {
            start--;
        }
        return start;
    }

    /** Returns the position of a requester's last visit before {@code end}, or -1. */
    private int lastVisitOf(long requester, int end) {
        int at = end - 1;
        while (at >= 0 && visits.get(at).requester() != requester) {
            at--;
        }
        return at;
    }

    private int firstVisitWith(long version) {
        return IntStream.range(0, visits.size())
                .filter(at -> versionAt(at) == version)
                .findFirst()
                .orElse(-1);
    }

    private long versionAt(int position) {
        return visits.get(position).version();
    }
}
