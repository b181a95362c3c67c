package io.neurocache.neurod.sim;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.raft.sim.SimRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The firewall of the {@link Application}. It limits the requests of each address, bans addresses
 * that ask for missing pages, and at times challenges the user agent of the nodes. Single-threaded.
 */
final class Firewall {
    private static final int STREAM = 1_020;
    private static final int MISSES_UNTIL_BAN = 2;

    /** The statuses with which real firewalls refuse a request, where 200 stands for a captcha. */
    private static final List<Integer> REFUSALS = List.of(200, 403, 429, 503);

    private final SimRandom random;
    private final Map<String, Integer> requestsByAddress = new HashMap<>();
    private final Map<String, Integer> missesByAddress = new HashMap<>();
    private final Set<String> banned = new HashSet<>();

    private int maxRequests = Integer.MAX_VALUE;
    private int refusal = 403;
    private boolean challengesNodes;

    Firewall(long seed) {
        random = SimRandom.of(seed, STREAM);
    }

    /** Lifts all bans, resets the limits, and chooses the rules for the next period. */
    void beginPeriod() {
        requestsByAddress.clear();
        missesByAddress.clear();
        banned.clear();
        maxRequests = random.chance(300) ? random.between(1, 6) : Integer.MAX_VALUE;
        challengesNodes = random.chance(200);
        refusal = Application.any(random, REFUSALS);
    }

    /** Counts a request, and returns the status with which it is refused, if it is. */
    OptionalInt inspect(RequestHead request) {
        String address = addressOf(request);
        boolean isRefused =
                requestsByAddress.merge(address, 1, Integer::sum) > maxRequests
                        || banned.contains(address)
                        || challenges(request);
        return isRefused ? OptionalInt.of(refusal) : OptionalInt.empty();
    }

    /** Returns whether a request is refused because it is a node's own. */
    boolean challenges(RequestHead request) {
        return challengesNodes
                && String.valueOf(request.fields().first("User-Agent")).contains("NeuroCache");
    }

    /** Notes the application's answer to a request. */
    void answered(RequestHead request, int status) {
        String address = addressOf(request);
        if (status == 404 && missesByAddress.merge(address, 1, Integer::sum) >= MISSES_UNTIL_BAN) {
            banned.add(address);
        }
    }

    private static String addressOf(RequestHead request) {
        return String.valueOf(request.fields().first("X-Forwarded-For")).split(",", 2)[0];
    }
}
