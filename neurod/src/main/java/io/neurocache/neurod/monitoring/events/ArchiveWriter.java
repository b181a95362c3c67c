package io.neurocache.neurod.monitoring.events;

import io.neurocache.base.Plural;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.model.coherence.LongUrls;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.archive.EventArchive.Kind;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns purges, elections and membership changes into human-readable entries in the {@link
 * EventArchive}. This class is thread-safe.
 */
final class ArchiveWriter {
    /**
     * The maximum number of purges per minute that are recorded individually for each target type.
     * Additional purges share a single entry, which counts and lists them, so that a flood of
     * purges does not push older entries out of the archive.
     */
    static final int PURGES_PER_MINUTE = 20;

    /** Identical prefix purges within this time are assumed to come from one request. */
    private static final long REQUEST_MILLIS = 2_000;

    private static final int MAX_NAMES = 4;

    /** Matches the host and optional port at the start of a scheme-relative URL. */
    private static final Pattern HOST = Pattern.compile("^//([^/]*?)(:\\d+)?(?=/|$)");

    private final EventArchive archive;
    private final int self;
    private final InstantSource clock;
    private final Map<Purge.Target, Integer> purges = new EnumMap<>(Purge.Target.class);
    private long minute;
    private String lastText = "";
    private long lastMillis;

    // These fields describe the purges of this minute that share an entry.
    private final StringBuilder moreNames = new StringBuilder();
    private long moreSince;
    private int more;
    private int moreRecorded;

    ArchiveWriter(EventArchive archive, int self, InstantSource clock) {
        this.clock = clock;
        this.archive = archive;
        this.self = self;
    }

    void raft(EventBody event) {
        switch (event) {
            case EventBody.Leader(int id, long term, _) when id == self ->
                    archive.add(
                            Kind.LEADER, "" + term, "n" + id + " became leader", "term " + term);
            case EventBody.Member member ->
                    archive.add(Kind.CLUSTER, "n" + member.id() + change(member), member.addr());
            case EventBody.Annotation(String why) -> archive.add(Kind.CLUSTER, why, "");
            default -> {
                // Other events are not archived.
            }
        }
    }

    private static String change(EventBody.Member member) {
        return switch (member.op()) {
            case "add" -> " joined";
            case "promote" -> " became a voter";
            case "demote" -> " became a learner";
            case "move" -> " is in zone " + (member.zone().isEmpty() ? "default" : member.zone());
            default -> " left the cluster";
        };
    }

    /**
     * Records a purge from the Raft log if this node is the leader. Invalidations and hard purges
     * of individual keys and of cache groups are skipped, because ordinary PUT and POST requests
     * also cause them. If an operator requests such a purge, the node that receives the request
     * records the purge.
     */
    void applied(Purge purge, long index, boolean isLeader) {
        boolean hasOnlyImplicitTags =
                purge.target() == Purge.Target.TAGS
                        && purge.names().stream()
                                .allMatch(tag -> LongUrls.isTag(tag) || CacheGroups.isTag(tag));
        if (isLeader
                && !purge.removesKeys()
                && (purge.mode() == Purge.Mode.HARD || purge.mode() == Purge.Mode.SOFT)
                && !hasOnlyImplicitTags) {
            record(purge, index);
        }
    }

    synchronized void record(Purge purge, long index) {
        long now = clock.millis();
        if (now / 60_000 != minute) {
            flush();
            minute = now / 60_000;
            purges.clear();
            moreNames.setLength(0);
            more = 0;
            moreRecorded = 0;
        }
        String text = (purge.isSoft() ? "Marked stale: " : "Purged ") + names(purge);
        // Skip duplicates, because a single request purges a prefix once for each equivalent form
        // of its host.
        if (purge.target() == Purge.Target.PREFIX
                && text.equals(lastText)
                && now - lastMillis < REQUEST_MILLIS) {
            return;
        }
        lastText = text;
        lastMillis = now;
        if (purges.merge(purge.target(), 1, Integer::sum) <= PURGES_PER_MINUTE) {
            archive.add(Kind.PURGE, "" + index, text, "");
        } else if (more++ == 0) {
            moreSince = now;
            moreNames.append(names(purge));
        } else if (moreNames.length() <= EventArchive.MAX_CHARS) {
            moreNames.append("; ").append(names(purge));
        }
    }

    /**
     * Updates the entry that the additional purges of this minute share. Call this every second.
     */
    synchronized void flush() {
        if (more > moreRecorded) {
            moreRecorded = more;
            archive.replace(
                    Kind.PURGE,
                    "more-n" + self + "-" + minute,
                    moreSince,
                    Plural.of(more, "more purge") + " in the same minute",
                    moreNames.toString());
        }
    }

    private static String names(Purge purge) {
        List<String> all =
                purge.names().stream()
                        .map(name -> HOST.matcher(name).replaceFirst("$1"))
                        .map(name ->
                                purge.target() == Purge.Target.TAGS ? SiteTags.inWords(name) : name)
                        .distinct()
                        .toList();
        int left = all.size() - MAX_NAMES;
        String rest = left > 0 ? " and " + left + " more" : "";
        Stream<String> shown = all.stream().limit(MAX_NAMES).map(ObjectEvents::shown);
        String names = shown.collect(Collectors.joining(", ", "", rest));
        return switch (purge.target()) {
            case KEYS, TAGS -> names;
            case PREFIX -> names + "**";
            case ALL -> "everything";
        };
    }
}
