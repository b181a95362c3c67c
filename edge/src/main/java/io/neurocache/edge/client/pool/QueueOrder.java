package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.Priority;
import io.neurocache.edge.model.exchange.Standing;
import io.neurocache.edge.model.exchange.Standing.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the requests that wait under {@code max-requests} gets the next slot.
 *
 * <p>Scrapers use a new address for each request, so sharing by address would give them nearly all
 * slots. The slots are therefore divided among the {@linkplain Kind kinds} of clients first, and
 * then among the <i>groups</i> of each kind. A group is a single client if its kind is not shared.
 * At both levels, the candidate that holds the fewest slots goes next, and equals take turns.
 *
 * <p>A shared group is <i>crowded</i> while its requests arrive faster than they are served. It is
 * then served newest first, because the clients of its oldest requests are likely to leave before
 * the origin responds (Maurer, "Fail at Scale", 2015). A burst that is being worked off does not
 * crowd a group.
 *
 * <p>This class is not thread-safe. Choosing a request takes linear time.
 */
final class QueueOrder {
    /** How long the oldest request of a group must have waited for the group to become crowded. */
    private static final long PILE_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a group stays crowded after the last sign of it. */
    private static final long CROWDED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The number of recent arrivals that can be a coincidence, however low the limit is. */
    private static final int MIN_PILE = 4;

    /**
     * How many slots the known clients may hold for each slot of another kind. They are most of a
     * site's real traffic. Their share is still limited, because headless browsers are known too.
     */
    private static final int KNOWN_WEIGHT = 4;

    private static final Comparator<Place> FIRST_TO_LAST =
            Comparator.<Place>comparingDouble(place -> place.group.loadOfKind())
                    .thenComparingLong(place -> place.group.ofKind.turn)
                    .thenComparingDouble(place -> place.group.share.load())
                    .thenComparingLong(place -> place.group.share.turn)
                    .thenComparingInt(place -> place.ofClient.requests)
                    .thenComparingLong(
                            place -> place.group.isCrowded ? -place.number : place.number);

    private final Map<KindKey, Share> kinds = new HashMap<>();

    private final Map<GroupKey, Group> groups = new HashMap<>();
    private final Map<Object, Share> clients = new HashMap<>();
    private long lastTurn;

    /** Identifies a share of the first level. Background requests have no kind. */
    private record KindKey(@Nullable Kind kind, boolean hasCookies) {
        static final KindKey BACKGROUND = new KindKey(null, /* hasCookies= */ false);
    }

    /** Identifies a group by its name if its kind is shared, and otherwise by its client. */
    private record GroupKey(KindKey ofKind, Object name) {}

    /** Counts the requests of a kind, a group or a client that wait or hold a slot. */
    private static final class Share {
        final int weight;
        int requests;
        int held;

        /** Orders the shares that hold equally many slots. It rises whenever the share gets one. */
        long turn;

        Share(int weight, long turn) {
            this.weight = weight;
            this.turn = turn;
        }

        double load() {
            return (double) held / weight;
        }
    }

    /** The requests that take one turn within their kind. */
    private static final class Group {
        final GroupKey key;
        final Share ofKind;
        final Share share;

        /** The waiting requests, oldest first. */
        final SequencedSet<Place> waiting = new LinkedHashSet<>();

        /** The waiting requests that may be sent back, oldest first. */
        final SequencedSet<Place> impatient = new LinkedHashSet<>();

        long arrivals;
        boolean isCrowded;
        long crowdedNanos;

        Group(GroupKey key, Share ofKind, Share share) {
            this.key = key;
            this.ofKind = ofKind;
            this.share = share;
        }

        /** Counts one more slot against a crowded group, so that others hardly wait behind it. */
        double loadOfKind() {
            return ofKind.load() + (isCrowded ? 1 : 0);
        }
    }

    /** One request, from its arrival until it leaves the queue or frees its slot. */
    static final class Place {
        final Transfer transfer;
        final Priority priority;
        final Kind kind;

        private final Group group;
        private final Share ofClient;
        private long number;
        private long queuedNanos;
        private boolean holdsSlot;

        private Place(
                Transfer transfer, Priority priority, Kind kind, Group group, Share ofClient) {
            this.transfer = transfer;
            this.priority = priority;
            this.kind = kind;
            this.group = group;
            this.ofClient = ofClient;
        }

        /** Returns whether the request shares by kind. */
        boolean isShared() {
            return priority != Priority.BACKGROUND && kind.isShared();
        }

        boolean isCrowded() {
            return group.isCrowded;
        }

        boolean mayBeSentBack() {
            return group.impatient.contains(this);
        }

        Iterable<Place> waitingInGroup() {
            return group.waiting;
        }
    }

    /** Registers a request according to its current priority. It must later {@link #leave}. */
    Place enter(Transfer transfer) {
        Priority priority = transfer.priority();
        Standing standing = transfer.caller().standing();
        // A stranger's fetch counts as a known client's once such a client waits for it too.
        boolean isPromoted = priority == Priority.VISITOR && standing.kind().isShared();
        Kind kind = isPromoted ? Kind.KNOWN : standing.kind();
        var key =
                priority == Priority.BACKGROUND
                        ? new GroupKey(KindKey.BACKGROUND, transfer.client())
                        : new GroupKey(
                                new KindKey(kind, standing.hasCookies()),
                                kind.isShared() ? standing.group() : transfer.client());
        Share ofKind = kinds.computeIfAbsent(key.ofKind, this::shareOfKind);
        Group group =
                groups.computeIfAbsent(key, _ -> new Group(key, ofKind, new Share(1, ++lastTurn)));
        Share ofClient = clients.computeIfAbsent(transfer.client(), _ -> new Share(1, 0));
        ofKind.requests++;
        group.share.requests++;
        ofClient.requests++;
        return new Place(transfer, priority, kind, group, ofClient);
    }

    /**
     * Creates the share of a kind, whose turn is next. A new group waits for its turn instead,
     * because there can be any number of new groups.
     */
    private Share shareOfKind(KindKey key) {
        return new Share(key.kind == Kind.KNOWN ? KNOWN_WEIGHT : 1, Long.MIN_VALUE + ++lastTurn);
    }

    /**
     * Lets a request wait, and returns the requests that now have to be sent back. In a crowded
     * group, those are the impatient ones that have been overtaken by a full round of newer
     * requests.
     *
     * @param max the request's limit
     */
    List<Place> queue(Place place, int max, long nowNanos) {
        Group group = place.group;
        place.number = ++group.arrivals;
        place.queuedNanos = nowNanos;
        group.waiting.add(place);
        if (!place.isShared()) {
            return List.of();
        }
        if (!place.transfer.caller().standing().isPatient()) {
            group.impatient.add(place);
        }
        boolean isPilingUp = isPilingUp(group, Math.max(max, MIN_PILE), nowNanos);
        group.isCrowded =
                isPilingUp || (group.isCrowded && nowNanos - group.crowdedNanos < CROWDED_NANOS);
        List<Place> overtaken = new ArrayList<>();
        for (Place each : group.impatient) {
            if (!group.isCrowded || group.arrivals - each.number < max) {
                break;
            }
            overtaken.add(each);
        }
        if (isPilingUp || !overtaken.isEmpty()) {
            group.crowdedNanos = nowNanos;
        }
        return overtaken;
    }

    /**
     * Returns whether a group's oldest request has waited long, and more than a round of requests
     * has arrived in the second half of that time. The second condition excludes a burst that has
     * ended.
     */
    private static boolean isPilingUp(Group group, int round, long nowNanos) {
        long longestNanos = nowNanos - group.waiting.getFirst().queuedNanos;
        return longestNanos >= PILE_UP_NANOS
                && group.waiting.reversed().stream()
                        .skip(round)
                        .limit(1)
                        .anyMatch(each -> nowNanos - each.queuedNanos < longestNanos / 2);
    }

    /**
     * Chooses the request that has to leave a full queue, which is the oldest one of the busiest
     * client of the longest kind. A shared group that overflows the queue is crowded at once.
     *
     * @param waiting all waiting requests, oldest first
     */
    static Place overflow(List<Place> waiting, long nowNanos) {
        Place place =
                Collections.max(
                        waiting,
                        Comparator.<Place>comparingInt(each -> each.group.ofKind.requests)
                                .thenComparingInt(each -> each.ofClient.requests));
        if (place.isShared() && place.group.waiting.size() > MIN_PILE) {
            place.group.isCrowded = true;
            place.group.crowdedNanos = nowNanos;
        }
        return place;
    }

    /**
     * Returns the request to serve next, or null if there are no candidates. Background requests
     * wait for all clients except those in crowded groups, so that a flood cannot keep cached pages
     * from being refreshed.
     */
    static @Nullable Place next(List<Place> candidates) {
        boolean mayUseBackground =
                candidates.stream()
                        .allMatch(each -> each.priority == Priority.BACKGROUND || each.isCrowded());
        return candidates.stream()
                .filter(each -> mayUseBackground || each.priority != Priority.BACKGROUND)
                .min(FIRST_TO_LAST)
                .orElse(null);
    }

    /** Records that a request has got a slot, with or without waiting. */
    void admit(Place place) {
        Group group = place.group;
        stopWaiting(place);
        place.holdsSlot = true;
        group.ofKind.held++;
        group.share.held++;
        group.ofKind.turn = ++lastTurn;
        group.share.turn = lastTurn;
    }

    /** Forgets a request, along with its kind, group and client if it was their last. */
    void leave(Place place) {
        Group group = place.group;
        stopWaiting(place);
        if (place.holdsSlot) {
            group.ofKind.held--;
            group.share.held--;
        }
        if (--group.ofKind.requests == 0) {
            kinds.remove(group.key.ofKind);
        }
        if (--group.share.requests == 0) {
            groups.remove(group.key);
        }
        if (--place.ofClient.requests == 0) {
            clients.remove(place.transfer.client());
        }
    }

    private static void stopWaiting(Place place) {
        place.group.waiting.remove(place);
        place.group.impatient.remove(place);
    }

    /** Returns the user agent of the longest crowded group of tools, or an empty string. */
    String crowdingTool() {
        return groups.values().stream()
                .filter(group -> group.isCrowded && group.key.ofKind.kind == Kind.TOOL)
                .max(Comparator.comparingInt(group -> group.waiting.size()))
                .map(group -> group.key.name.toString())
                .orElse("");
    }
}
