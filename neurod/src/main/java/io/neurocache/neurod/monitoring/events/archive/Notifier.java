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
 * Posts a notification to the operator's webhook when an incident starts and when it ends. Only one
 * node in the cluster sends notifications, and it sends them one at a time. Each notification is
 * recorded in the event archive, so that it is not sent again if another node takes over.
 *
 * <p>This class is confined to the event bus thread, except for {@link #setWebhook}.
 */
public final class Notifier {
    /**
     * The delay before the start or end of an incident is posted. It allows time for the reports of
     * all nodes to arrive, and for an incident that has just ended to resume.
     */
    static final long SETTLE_MILLIS = Entries.SLACK_MILLIS + 5_000;

    /**
     * The initial retry backoff, which doubles after each failure. A node also waits this long
     * before its first post after taking over from another node.
     */
    static final int BACKOFF_SECONDS = 5;

    static final int MAX_ATTEMPTS = 6;

    /** No notification is sent once an incident has been over for longer than this. */
    private static final long MAX_AGE_MILLIS = 3_600_000;

    private static final int TIMEOUT_SECONDS = 10;
    private static final String POSTED = "posted";
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

    private final EventArchive archive;
    private final BiFunction<URI, byte[], CompletableFuture<Integer>> client;
    private volatile @Nullable URI webhook;
    private @Nullable Attempt attempt;
    private int failures;
    private int backoffSeconds = BACKOFF_SECONDS;

    /** The JSON body of a notification. Chat services display its {@code text} field. */
    record Notice(String text, String state, Archived incident) {
        /**
         * The text may quote a visitor's URL or an origin's answer, so this disarms the syntax for
         * mentions and disguised links. The incident keeps the exact words.
         */
        Notice {
            text = text.replace('<', '‹').replace("@", "@\u200B").replace("](", "] (");
        }
    }

    /** A notification in flight, with a future for the response's status code. */
    private record Attempt(Notice notice, CompletableFuture<Integer> status) {}

    /**
     * Creates a notifier for the incidents in the given archive. It sends nothing until a webhook
     * is set.
     */
    public Notifier(EventArchive archive) {
        this(archive, Notifier::post);
    }

    Notifier(EventArchive archive, BiFunction<URI, byte[], CompletableFuture<Integer>> client) {
        this.archive = archive;
        this.client = client;
    }

    /**
     * Sets the webhook URL, or disables notifications if {@code url} is null. The URL is never
     * logged, because it may contain a secret.
     */
    public void setWebhook(@Nullable URI url) {
        webhook = url;
    }

    /**
     * Checks on the notification in flight, or starts sending the next one that is due. Call this
     * method once a second.
     *
     * @param nowMillis the current time in milliseconds since the epoch
     * @param isInCharge whether this node is currently responsible for sending notifications
     */
    public void tick(long nowMillis, boolean isInCharge) {
        URI url = webhook;
        if (attempt != null) {
            if (attempt.status.isDone()) {
                finish(attempt);
                attempt = null;
            }
        } else if (url == null || !isInCharge) {
            backoffSeconds = BACKOFF_SECONDS;
            failures = 0;
        } else if (backoffSeconds > 0) {
            backoffSeconds--;
        } else {
            Notice due = next(nowMillis);
            attempt =
                    due == null
                            ? null
                            : new Attempt(due, client.apply(url, JsonRecords.bytes(due)));
        }
    }

    /** Returns whether a notification is being sent or is waiting to be retried. */
    public boolean isSending() {
        return attempt != null || failures > 0;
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
            if (started < 0 && archive.predatesThisNode(each)) {
                // Another node may have sent this notification and then left the cluster, taking
                // its delivery record with it.
                continue;
            }
            if (started < 0 || (each.open() && ended >= started)) {
                return new Notice(each.text() + " " + each.note(), "started", each);
            } else if (started > ended && !Entries.reaches(each, nowMillis - SETTLE_MILLIS)) {
                long seconds = (each.until() - each.since()) / 1_000;
                String time = seconds < 120 ? seconds + " s" : seconds / 60 + " min";
                String end = each.interrupted() ? "No longer reported after " : "Resolved after ";
                return new Notice(end + time + ": " + each.text(), "ended", each);
            }
        }
        return null;
    }

    /**
     * Returns the incident's {@code until} time as of the last notification with the given state,
     * or -1 if no such notification was sent. Notifications are matched to incidents by their
     * {@code until} time, because a late report can still change an incident's start time.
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
                backoffSeconds = BACKOFF_SECONDS << (failures - 1);
                return;
            }
            String reason =
                    hasStatus
                            ? "status " + done.status.resultNow()
                            : done.status.exceptionNow().getClass().getSimpleName();
            LOG.warn("dropped a notification after {} attempts: {}", failures, reason);
            archive.add(
                    EventArchive.Kind.CONFIG,
                    "Could not post to the notify URL: " + reason,
                    done.notice.text);
        }
        failures = 0;
        Archived incident = done.notice.incident;
        archive.put(POSTED, done.notice.state + ":" + incident.id(), incident.until(), "", "");
    }

    /**
     * Posts a JSON body asynchronously and completes with the response's status code. Redirects are
     * not followed.
     */
    static CompletableFuture<Integer> post(URI url, byte[] json) {
        HttpRequest request =
                HttpRequest.newBuilder(url)
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(json))
                        .build();
        // Create a new client for each post, because posts are rare and an idle client would keep a
        // thread alive.
        return CompletableFuture.supplyAsync(HttpClient::newHttpClient, Thread::startVirtualThread)
                .thenCompose(http ->
                        http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                                .thenApply(HttpResponse::statusCode)
                                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .whenComplete((_, _) -> http.shutdownNow()));
    }
}
