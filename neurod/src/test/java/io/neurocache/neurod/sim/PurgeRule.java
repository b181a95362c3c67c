package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.coherence.Purge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;

/**
 * Checks the responses to reads of pages. Single-threaded.
 *
 * <ul>
 *   <li>A read that starts after a hard purge was confirmed gets nothing that the origin sent
 *       before the purge began. After a 202, the same holds on every node that the response did not
 *       list as pending.
 *   <li>After a soft purge, a read gets such content only as stale, or after a validation.
 *   <li>A node that has applied a hard purge does not serve the purged content in place of an
 *       error.
 *   <li>All bytes of a film belong to the version in its entity tag. If that tag never changes, the
 *       first rule holds for each byte.
 * </ul>
 */
final class PurgeRule {
    private final World world;

    /** The purges that cover each page. */
    private final List<List<Ban>> bans = new ArrayList<>();

    /** A purge that has begun. */
    static final class Order {
        final Purge purge;

        /** For each node, the time of the first 200 or 202 that did not list it as pending. */
        final Map<Integer, Long> confirmedNanos = new HashMap<>();

        /** The purge's log index, if a response has reported it. */
        long index = Long.MAX_VALUE;

        Order(Purge purge) {
            this.purge = purge;
        }
    }

    /** A purge, together with the first version of the page that it does not cover. */
    private record Ban(Order order, int version) {}

    /**
     * A read and its response.
     *
     * @param causeIndex the node's applied index at the event that led to the response
     */
    record Read(int node, Key key, long startNanos, long causeIndex, ResponseHead head) {}

    PurgeRule(World world, int pages) {
        this.world = world;
        for (int page = 0; page < pages; page++) {
            bans.add(new ArrayList<>());
        }
    }

    /** Changes all pages that a purge may cover, and records that it begins. */
    Order begin(Purge purge, Origin origin) {
        Order order = new Order(purge);
        for (int page = 0; page < bans.size(); page++) {
            if (coversPage(purge, origin.page(page)) || isOfPassingTag(purge)) {
                bans.get(page).add(new Ban(order, origin.publish(page)));
            }
        }
        return order;
    }

    private static boolean isOfPassingTag(Purge purge) {
        return purge.names().stream().anyMatch(name -> name.startsWith(Origin.PASSING));
    }

    private static boolean coversPage(Purge purge, Key key) {
        String url = key.url();
        return switch (purge.target()) {
            case KEYS -> purge.names().contains(url);
            case PREFIX -> url.startsWith(purge.names().getFirst());
            case TAGS -> purge.names().contains(key.tag());
            case ALL -> true;
        };
    }

    /** Checks a response with status 200. */
    void served(Read read, String body) {
        int bodyVersion = body.isEmpty() ? 0 : Math.max(0, Traffic.number(body));
        if (!body.equals(Origin.body(read.key(), bodyVersion))) {
            world.violated("IntactBodies", read + " gets " + body);
        }
        check(read, bodyVersion);
    }

    /** Checks a film, or the range that was requested of it. */
    void servedFilm(Read read, String body, int first, int end) {
        boolean isWhole = read.head().status() == 200;
        IntSummaryStatistics versions = Film.versions(body, isWhole ? 0 : first);
        if (versions == null || body.length() != (isWhole ? Film.BYTES : end - first)) {
            world.violated("IntactBodies", read + " gets " + body);
            return;
        }
        int tagged = Traffic.number(String.valueOf(read.head().fields().first("ETag")));
        if (Origin.hasTrueTag(read.key())
                && (versions.getMin() != tagged || versions.getMax() != tagged)) {
            world.violated("OneVersion", read + " gets " + versions);
        }
        // Ignore the applied index, because the response may have waited for a slice after the node
        // chose to serve stale content.
        check(
                new Read(read.node(), read.key(), read.startNanos(), 0, read.head()),
                versions.getMin());
    }

    private void check(Read read, int bodyVersion) {
        int headVersion =
                Traffic.number(String.valueOf(read.head().fields().first(Origin.VERSION)));
        String status = String.valueOf(read.head().fields().first("Cache-Status"));
        boolean replacesError = status.contains("stale-if-error") || status.contains("unreachable");
        boolean isStale = replacesError || status.contains("ttl=-");
        int page = read.key().number();
        for (Ban ban : page < bans.size() ? bans.get(page) : List.<Ban>of()) {
            Purge purge = ban.order().purge;
            boolean isByHead = purge.isSoft() || isOfPassingTag(purge);
            boolean isMatchedByPurge =
                    (isByHead ? headVersion : bodyVersion) < ban.version()
                            && (!isOfPassingTag(purge)
                                    || purge.names().contains(Origin.passingTag(headVersion)));
            if (isMatchedByPurge
                    && ban.order().confirmedNanos.getOrDefault(read.node(), Long.MAX_VALUE)
                            < read.startNanos()
                    && !(purge.isSoft() && isStale)) {
                violated("PurgeRule", read, bodyVersion, ban);
            } else if (isMatchedByPurge
                    && replacesError
                    && !purge.isSoft()
                    && ban.order().index <= read.causeIndex()) {
                violated("NoPurgedFallback", read, bodyVersion, ban);
            }
        }
    }

    private void violated(String rule, Read read, int version, Ban ban) {
        world.violated(
                rule,
                "n%d serves version %d of %s, not %d, after %s at index %d: %s"
                        .formatted(
                                read.node(),
                                version,
                                read.key(),
                                ban.version(),
                                ban.order().purge,
                                ban.order().index,
                                read));
    }
}
