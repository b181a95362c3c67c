package io.neurocache.edge.cache.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The evidence that one page differs between visitors, which determines who must bypass the cache.
 *
 * <p>An attacker can deliberately make a page differ, for example by sending a header that the page
 * displays. The consequences therefore depend on the number of independent <i>witnesses</i>, which
 * are visitors who received a personalized response:
 *
 * <ul>
 *   <li>A witness always bypasses the cache.
 *   <li>If three witnesses in one {@link Network} are of the same {@linkplain Witness#kind kind},
 *       all visitors of that kind in that network bypass the cache.
 *   <li>If there are witnesses in three networks, the page is no longer shared at all. Sharing
 *       resumes when fewer than two networks remain. The gap between these thresholds keeps a
 *       single network from switching sharing off and on.
 * </ul>
 *
 * <p>A check <i>agrees</i> if the visitor got the same page as an anonymous client. A witness is
 * dismissed when many checks of the same kind of visitor in several networks have agreed. As long
 * as the page is shared, a single agreeing check of the witness also dismisses it. A single check
 * is never enough to resume sharing, because the witness's session may merely have expired. For the
 * first day, a check counts only if the page is about as large as the witness's version (see {@link
 * PageSize}). This class is thread-safe.
 */
final class Evidence {
    private static final int QUORUM = 3;
    private static final int MAX_WITNESSES = 32;
    private static final int MAX_PER_NETWORK = 4;

    /**
     * The number of other visitors whose hits are checked right away after a new witness has
     * appeared. Visitors with and without credentials are counted separately.
     */
    private static final int FOLLOW_UPS = 16;

    private static final int AGREEMENTS_TO_DISMISS = 20;

    /**
     * The maximum number of agreeing checks that are counted per network. It ensures that checks
     * from at least three networks are needed to dismiss a witness.
     */
    private static final int MAX_AGREEMENTS_PER_NETWORK = 7;

    /**
     * The time after which checks count toward dismissing a witness even if the kind of visitor or
     * the size of the page is different. Without this limit, the witness would remain forever if no
     * similar visitor came back, or if the page was redesigned. Even then, a check of a visitor
     * without credentials normally does not count for a witness who had them.
     */
    private static final long OLD_NANOS = Duration.ofDays(1).toNanos();

    /** How long a difference is reported as a problem. */
    static final long RECENT_NANOS = Duration.ofHours(1).toNanos();

    private final String site;
    private final long holdNanos;
    private final List<Testimony> testimonies = new ArrayList<>();
    private final List<Witness> followedUp = new ArrayList<>();
    private boolean isShared = true;
    private long checkedNanos;

    /**
     * The facts about a witness that are sent to other nodes and kept across restarts.
     *
     * @param kind the witness's {@linkplain Witness#kind kind}
     * @param size the size of the page that the witness received
     */
    record Summary(int kind, PageSize size) {
        /**
         * A regular expression that matches the result of {@link #format}. The size is optional.
         */
        static final String SYNTAX = "[0-9a-f]{1,8}(?:\\.\\d{1,7})?";

        static Summary parse(String text) {
            String[] parts = text.split("\\.", 2);
            int words = parts.length == 1 ? 0 : Integer.parseInt(parts[1]);
            return new Summary(HexFormat.fromHexDigits(parts[0]), new PageSize(words));
        }

        String format() {
            return Integer.toHexString(kind) + "." + size.words();
        }
    }

    /** A difference that one visitor saw, and the checks that have agreed since then. */
    private static final class Testimony {
        final Witness witness;
        final PageSize size;
        final long nanos;

        /** The network of each check that has agreed. */
        final List<Network> agreements = new ArrayList<>();

        Testimony(Witness witness, PageSize size, long nanos) {
            this.witness = witness;
            this.size = size;
            this.nanos = nanos;
        }

        void agreedBy(Witness other, PageSize otherSize, boolean coversMembers, long nowNanos) {
            boolean isSameKind = other.kind() == witness.kind();
            boolean isRelevant =
                    nowNanos - nanos > OLD_NANOS
                            ? isSameKind || coversMembers || !witness.isMember()
                            : isSameKind && size.resembles(otherSize);
            if (!isOutweighed()
                    && isRelevant
                    && Collections.frequency(agreements, other.network())
                            < MAX_AGREEMENTS_PER_NETWORK) {
                agreements.add(other.network());
            }
        }

        boolean isOutweighed() {
            return agreements.size() == AGREEMENTS_TO_DISMISS;
        }
    }

    /**
     * Creates an instance with no witnesses.
     *
     * @param hold the minimum time before checks of other visitors can dismiss a witness
     */
    Evidence(String site, Duration hold) {
        this.site = site;
        this.holdNanos = hold.toNanos();
    }

    /** Records that a visitor received a personalized response. */
    synchronized void differed(Witness witness, PageSize size, long nowNanos) {
        checkedNanos = nowNanos;
        boolean isKnown = testimonies.removeIf(each -> each.witness.equals(witness));
        List<Testimony> neighbors =
                testimonies.stream()
                        .filter(each -> each.witness.network().equals(witness.network()))
                        .toList();
        if (neighbors.size() == MAX_PER_NETWORK) {
            testimonies.remove(neighbors.getFirst());
        } else if (testimonies.size() == MAX_WITNESSES) {
            testimonies.removeFirst();
        }
        if (!isKnown && neighbors.isEmpty()) {
            followedUp.clear();
        }
        testimonies.add(new Testimony(witness, size, nowNanos));
        isShared &= independentWitnesses().size() < QUORUM;
    }

    /**
     * Stops sharing the page because another node, or this node before a restart, found it to be
     * personalized. The original witnesses are replaced by placeholders that match the summaries.
     */
    synchronized void adopt(List<Summary> witnesses, long nowNanos) {
        for (int i = 0; i < QUORUM; i++) {
            Summary summary = witnesses.get(i % witnesses.size());
            differed(
                    new Witness(new Network(Long.MIN_VALUE + i, false), 0, summary.kind()),
                    summary.size(),
                    nowNanos);
        }
    }

    /** Records that a visitor received the same page as an anonymous client. */
    synchronized void agreed(Witness witness, PageSize size, boolean coversMembers, long nowNanos) {
        checkedNanos = nowNanos;
        testimonies.forEach(each -> each.agreedBy(witness, size, coversMembers, nowNanos));
        testimonies.removeIf(each ->
                (isShared && each.witness.equals(witness) && each.size.resembles(size))
                        || (each.isOutweighed() && nowNanos - each.nanos >= holdNanos));
        isShared |= independentWitnesses().size() < QUORUM - 1;
    }

    /**
     * Returns one witness for each network. Only the IP version with more networks counts, because
     * one client often has an address of each version.
     */
    private List<Testimony> independentWitnesses() {
        Map<Network, Testimony> ipv4 = new LinkedHashMap<>();
        Map<Network, Testimony> ipv6 = new LinkedHashMap<>();
        for (Testimony each : testimonies) {
            Network network = each.witness.network();
            (network.isIpv6() ? ipv6 : ipv4).putIfAbsent(network, each);
        }
        return List.copyOf((ipv6.size() > ipv4.size() ? ipv6 : ipv4).values());
    }

    /** Returns the summaries to pass to {@link #adopt} on another node. */
    synchronized List<Summary> summaries() {
        return independentWitnesses().stream()
                .limit(QUORUM)
                .map(each -> new Summary(each.witness.kind(), each.size))
                .toList();
    }

    /** Returns the networks that have a witness. */
    synchronized Set<Network> networks() {
        return testimonies.stream().map(each -> each.witness.network()).collect(Collectors.toSet());
    }

    /** Returns whether a visitor must bypass the cache. */
    synchronized boolean excludes(Witness visitor) {
        int similar = 0;
        for (Testimony each : testimonies) {
            if (each.witness.equals(visitor)) {
                return true;
            }
            if (each.witness.network().equals(visitor.network())
                    && each.witness.kind() == visitor.kind()) {
                similar++;
            }
        }
        return !isShared || similar >= QUORUM;
    }

    /**
     * Decides whether this visitor's hit should be checked to find more witnesses. If so, returns
     * the network of the latest witness, and does not choose the visitor again.
     */
    synchronized Optional<Network> takeFollowUp(Witness visitor) {
        boolean isWanted =
                followedUp.stream().filter(each -> each.isMember() == visitor.isMember()).count()
                                < FOLLOW_UPS
                        && (visitor.isMember() || !concernsOnlyMembers())
                        && !followedUp.contains(visitor)
                        && followedUp.stream()
                                        .filter(each -> each.network().equals(visitor.network()))
                                        .count()
                                < MAX_PER_NETWORK;
        if (!isWanted || testimonies.isEmpty()) {
            return Optional.empty();
        }
        followedUp.add(visitor);
        return Optional.of(testimonies.getLast().witness.network());
    }

    private boolean concernsOnlyMembers() {
        return testimonies.stream().allMatch(each -> each.witness.isMember());
    }

    synchronized boolean isShared() {
        return isShared;
    }

    /** Returns whether a remaining witness has seen a difference within the last hour. */
    synchronized boolean isRecent(long nowNanos) {
        return !testimonies.isEmpty() && nowNanos - testimonies.getLast().nanos < RECENT_NANOS;
    }

    /** Returns when the result of a check was last recorded. */
    synchronized long checkedNanos() {
        return checkedNanos;
    }

    String site() {
        return site;
    }
}
