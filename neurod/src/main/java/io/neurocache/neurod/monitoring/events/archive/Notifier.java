package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import io.neurocache.raft.wire.JsonRecords;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts the start and the end of each incident to a webhook, one at a time. Only one node of the
 * cluster does that. It records each post as a report, so that a node that takes over repeats none.
 *
 * <p>Confined to the event bus thread, except for {@link #setWebhook}.
 */
public final class Notifier {
    /** The time in which the reports of all nodes arrive, and an incident may still resume. */
    static final long SETTLE_MILLIS = Entries.SLACK_MILLIS + 5_000;

    /** The pause after a node has taken over and before the first retry. It doubles with each. */
    static final int PAUSE_SECONDS = 5;

    static final int MAX_ATTEMPTS = 6;

    /** An incident that ended longer ago is no longer posted. */
    private static final long MAX_AGE_MILLIS = 3_600_000;

    private static final int TIMEOUT_SECONDS = 10;
    private static final String POSTED = "posted";
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private final EventArchive archive;
    private final BiFunction<URI, byte[], CompletableFuture<Integer>> client;
    private volatile @Nullable URI webhook;
    private @Nullable Attempt attempt;
    private int failures;
    private int pauseSeconds = PAUSE_SECONDS;

    /** The body of a post. Chat services show its {@code text}. */
    record Notice(String text, String state, Archived incident) {}

    private record Attempt(Notice notice, CompletableFuture<Integer> status) {}

    public Notifier(EventArchive archive) {
        this(archive, Notifier::post);
    }

    Notifier(EventArchive archive, BiFunction<URI, byte[], CompletableFuture<Integer>> client) {
        this.archive = archive;
        this.client = client;
    }

    /** Sets where to post; null for nowhere. It may contain a secret, so it is never logged. */
    public void setWebhook(@Nullable URI url) {
        webhook = url;
    }

    /** Posts what is due, if this node is in charge. To be called every second. */
    public void tick(long nowMillis, boolean isInCharge) {
        URI url = webhook;
        if (attempt != null) {
            if (attempt.status.isDone()) {
                finish(attempt);
                attempt = null;
            }
        } else if (url == null || !isInCharge) {
            pauseSeconds = PAUSE_SECONDS;
            failures = 0;
        } else if (pauseSeconds > 0) {
            pauseSeconds--;
        } else {
            Notice due = next(nowMillis);
            attempt =
                    due == null
                            ? null
                            : new Attempt(due, client.apply(url, JsonRecords.bytes(due)));
        }
    }

    private @Nullable Notice next(long nowMillis) {
        List<Report> posts = archive.store().of(POSTED);
        for (Archived each : archive.since(nowMillis - MAX_AGE_MILLIS)) {
            if (!each.kind().equals(EventArchive.Kind.INCIDENT.text())
                    || nowMillis - each.since() < SETTLE_MILLIS) {
                continue;
            }
            long started = lastPost(posts, "started", each);
            long ended = lastPost(posts, "ended", each);
            if (started < 0 || (each.open() && ended >= started)) {
                return new Notice(each.text() + " " + each.note(), "started", each);
            } else if (started > ended && !Entries.reaches(each, nowMillis - SETTLE_MILLIS)) {
                long seconds = (each.until() - each.since()) / 1_000;
                String time = seconds < 120 ? seconds + " s" : seconds / 60 + " min";
                return new Notice("Over after " + time + ": " + each.text(), "ended", each);
            }
        }
        return null;
    }

    /**
     * Returns how far an incident had lasted when a state of it was last posted; -1 if it never
     * was. That time identifies the incident, whose start may still change with a late report.
     */
    private static long lastPost(List<Report> posts, String state, Archived incident) {
        String id = state + ":" + incident.id();
        return posts.stream()
                .map(Report::entry)
                .filter(post -> post.id().equals(id))
                .mapToLong(Archived::since)
                .filter(time -> time >= incident.since() && Entries.reaches(incident, time))
                .max()
                .orElse(-1);
    }

    private void finish(Attempt done) {
        boolean hasStatus = !done.status.isCompletedExceptionally();
        if (!hasStatus || done.status.resultNow() / 100 != 2) {
            if (++failures < MAX_ATTEMPTS) {
                pauseSeconds = PAUSE_SECONDS << (failures - 1);
                return;
            }
            String reason =
                    hasStatus
                            ? "status " + done.status.resultNow()
                            : done.status.exceptionNow().getClass().getSimpleName();
            LOG.warn("dropped a notification after {} attempts: {}", failures, reason);
            archive.add(
                    EventArchive.Kind.CONFIG, "The notify URL failed: " + reason, done.notice.text);
        }
        failures = 0;
        Archived incident = done.notice.incident;
        archive.put(POSTED, done.notice.state + ":" + incident.id(), incident.until(), "", "");
    }

    /** Posts JSON and returns the status. Follows no redirects. */
    static CompletableFuture<Integer> post(URI url, byte[] json) {
        HttpRequest request =
                HttpRequest.newBuilder(url)
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(json))
                        .build();
        // A client for each post: they are rare, and an idle client keeps a thread.
        return CompletableFuture.supplyAsync(HttpClient::newHttpClient, Thread::startVirtualThread)
                .thenCompose(http ->
                        http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                                .thenApply(HttpResponse::statusCode)
                                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .whenComplete((_, _) -> http.shutdownNow()));
    }
}
