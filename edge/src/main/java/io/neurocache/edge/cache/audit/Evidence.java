package io.neurocache.edge.cache.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The evidence that one page differs between visitors, which determines who must bypass the cache.
 *
 * <p>Anyone can provoke a difference, for example with a header that the page displays. The
 * consequences therefore depend on the number of independent <i>witnesses</i>, which are visitors
 * who received a personalized response:
 *
 * <ul>
 *   <li>A witness always bypasses the cache.
 *   <li>If three witnesses at one address send the same cookie names, all requests from that
 *       address with those cookie names bypass the cache.
 *   <li>If there are witnesses in three networks, the page is no longer shared at all. Sharing
 *       resumes when fewer than two networks remain.
 * </ul>
 *
 * <p>A check <i>agrees</i> if it finds no personalization. A witness is dismissed when a later
 * check of the same visitor agrees, or when many checks of other visitors have agreed. This class
 * is thread-safe.
 */
final class Evidence {
    private static final int QUORUM = 3;
    private static final int MAX_WITNESSES = 32;
    private static final int MAX_PER_NETWORK = 6;

    /**
     * The number of other visitors whose hits are checked right away after a new witness has
     * appeared.
     */
    private static final int FOLLOW_UPS = 16;

    private static final int AGREEMENTS_TO_DISMISS = 20;
    private static final long RECENT_NANOS = Duration.ofHours(1).toNanos();

    private final String site;
    private final long holdNanos;
    private final List<Testimony> testimonies = new ArrayList<>();
    private final List<Witness> followedUp = new ArrayList<>();
    private boolean isShared = true;

    /** A difference that one visitor saw, and the checks that have agreed since then. */
    private static final class Testimony {
        final Witness witness;
        final long nanos;
        final Set<Long> agreeingNetworks = new HashSet<>();
        int agreements;

        Testimony(Witness witness, long nanos) {
            this.witness = witness;
            this.nanos = nanos;
        }

        void agreedBy(Witness other, long nowNanos) {
            // An anonymous visitor's response says little about what signed-in visitors receive,
            // and vice versa.
            if (other.isMember() == witness.isMember() || nowNanos - nanos > RECENT_NANOS) {
                agreements++;
                if (agreeingNetworks.size() < QUORUM) {
                    agreeingNetworks.add(other.network());
                }
            }
        }

        /**
         * Returns whether enough checks have agreed to dismiss this witness. The checks must come
         * from several networks or include the witness's own, so that a single attacker cannot
         * restore sharing, which could expose other visitors' pages.
         */
        boolean isOutweighed() {
            return agreements >= AGREEMENTS_TO_DISMISS
                    && (agreeingNetworks.size() == QUORUM
                            || agreeingNetworks.contains(witness.network()));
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
    synchronized void differed(Witness witness, long nowNanos) {
        boolean isKnown = testimonies.removeIf(each -> each.witness.equals(witness));
        List<Testimony> neighbors =
                testimonies.stream()
                        .filter(each -> each.witness.network() == witness.network())
                        .toList();
        if (neighbors.size() == MAX_PER_NETWORK) {
            testimonies.remove(neighbors.getFirst());
        } else if (testimonies.size() == MAX_WITNESSES) {
            testimonies.removeFirst();
        }
        if (!isKnown && neighbors.isEmpty()) {
            followedUp.clear();
        }
        testimonies.add(new Testimony(witness, nowNanos));
        isShared &= networks() < QUORUM;
    }

    /**
     * Stops sharing the page because another node, or this node before a restart, found it to be
     * personalized. Placeholders stand in for the original witnesses.
     */
    synchronized void adopt(boolean areMembers, long nowNanos) {
        for (int i = 0; i < QUORUM; i++) {
            differed(new Witness(i, 0, 0, areMembers), nowNanos);
        }
    }

    /** Records that a visitor received the same page as everyone else. */
    synchronized void agreed(Witness witness, long nowNanos) {
        testimonies.forEach(each -> each.agreedBy(witness, nowNanos));
        testimonies.removeIf(each ->
                each.witness.equals(witness)
                        || (each.isOutweighed() && nowNanos - each.nanos >= holdNanos));
        isShared |= networks() < QUORUM - 1;
    }

    private long networks() {
        return testimonies.stream().mapToLong(each -> each.witness.network()).distinct().count();
    }

    /** Returns whether a visitor must bypass the cache. */
    synchronized boolean excludes(Witness visitor) {
        int similar = 0;
        for (Testimony each : testimonies) {
            if (each.witness.equals(visitor)) {
                return true;
            }
            if (each.witness.network() == visitor.network()
                    && each.witness.names() == visitor.names()) {
                similar++;
            }
        }
        return !isShared || similar >= QUORUM;
    }

    /**
     * Returns whether this visitor's hit should be checked to find more witnesses. If so, the
     * visitor is not chosen again.
     */
    synchronized boolean takeFollowUp(Witness visitor) {
        boolean isWanted =
                followedUp.size() < FOLLOW_UPS
                        && (visitor.isMember() || !concernsOnlyMembers())
                        && !followedUp.contains(visitor)
                        && followedUp.stream()
                                        .filter(each -> each.network() == visitor.network())
                                        .count()
                                < MAX_PER_NETWORK;
        if (isWanted) {
            followedUp.add(visitor);
        }
        return isWanted;
    }

    synchronized boolean concernsOnlyMembers() {
        return testimonies.stream().allMatch(each -> each.witness.isMember());
    }

    synchronized boolean isShared() {
        return isShared;
    }

    /** Returns whether a remaining witness has seen a difference within the last hour. */
    synchronized boolean isRecent(long nowNanos) {
        return !testimonies.isEmpty() && nowNanos - testimonies.getLast().nanos < RECENT_NANOS;
    }

    String site() {
        return site;
    }
}
