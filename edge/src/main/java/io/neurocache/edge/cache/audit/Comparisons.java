package io.neurocache.edge.cache.audit;

import io.neurocache.base.LruTable;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.AuditLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines why a cached response differs from the response that the origin sent to a visitor.
 *
 * <p>Two responses alone cannot reveal the reason, so this class requests the page as an anonymous
 * client, twice and more than a second apart. The result is a {@link Baseline}, which identifies
 * the page's volatile parts. Ignoring those parts, the page is:
 *
 * <ul>
 *   <li><i>personalized</i> if the visitor's response deviates from the baseline in a way that the
 *       cached response does not;
 *   <li><i>outdated</i> if only the cached response has deviations of its own;
 *   <li><i>volatile</i> otherwise.
 * </ul>
 *
 * <p>Deviations that both responses share are ignored, because the origin may treat the edge's own
 * requests as those of a bot. A response that was cached for an unusual visitor looks outdated at
 * first. It is recognized as personalized when the origin sends it to a visitor again.
 *
 * <p>If the origin refuses the anonymous requests, one more request shows whether it refuses bots
 * or everyone who is not signed in. Only in the second case is the page personalized.
 *
 * <p>An edit or randomly chosen content can look like personalization. That result therefore
 * requires further anonymous samples and, if the visitor's request may be repeated, the same
 * deviation in three responses. Baselines are reused, so most comparisons need no request at all.
 */
public final class Comparisons {
    private static final Logger LOG = LoggerFactory.getLogger(Comparisons.class);

    /** The delay between the first two samples, which is long enough for a timestamp to change. */
    private static final long SAMPLE_GAP_NANOS = Duration.ofMillis(1_100).toNanos();

    /**
     * How long a baseline is trusted without a new sample when a visitor is already known to get a
     * different page.
     */
    private static final long TRUSTED_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How long volatile parts are remembered. An edit between two samples looks volatile too, and
     * must not hide later edits forever.
     */
    private static final long VOLATILE_NANOS = Duration.ofMinutes(10).toNanos();

    private static final int REPETITIONS = 2;
    private static final int SAMPLES_WITH_REPETITIONS = 4;
    private static final int SAMPLES_WITHOUT_REPETITIONS = 8;

    /** The memory limit, which applies separately to idle pages and to waiting comparisons. */
    private static final int MAX_BYTES = 8 << 20;

    /** The estimated size of a page or a comparison without its words. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    /**
     * The client errors that result from a malformed request, a precondition or a rate limit, and
     * so say nothing about the page.
     */
    private static final Set<Integer> REJECTIONS =
            Set.of(400, 406, 408, 412, 413, 414, 416, 421, 425, 429, 431);

    private final SteadyClock clock;
    private final Worker worker;
    private final LruTable<Page> idle = new LruTable<>(MAX_BYTES);
    private final Map<String, Page> busy = new HashMap<>();
    private long waitingBytes;

    /** The request that is being checked. All methods and callbacks run on the worker. */
    public interface Subject {
        /** Returns a name that is the same for all requests that may share a cached response. */
        String variant();

        /** Returns when the visitor's request was sent to the origin. */
        long requestedNanos();

        /** Returns whether this visitor already bypasses the cache because of earlier results. */
        boolean isExcluded();

        /** Returns whether the visitor has sent credentials. */
        boolean isMember();

        /** Returns the approximate heap usage of the request in bytes. */
        int bytes();

        /**
         * Returns whether the cache would store a response if it were sent to an anonymous client.
         */
        boolean isStorable(RecordedResponse response);

        /** Returns whether {@link #repeat} may be called. */
        boolean isRepeatable();

        /**
         * Sends the visitor's request again. The callback runs later, and receives an empty result
         * if the request failed or was over budget.
         */
        void repeat(Consumer<Optional<RecordedResponse>> callback);

        /** Works like {@link #repeat}, but sends an anonymous request for the same variant. */
        void sample(Consumer<Optional<RecordedResponse>> callback);

        /** Works like {@link #repeat}, but leaves out the credentials, and may always be called. */
        void repeatAsGuest(Consumer<Optional<RecordedResponse>> callback);

        /**
         * Receives the result. This method is not called if the comparison was inconclusive.
         *
         * @param isCopyWrong whether the cached response is wrong for anonymous visitors too. Even
         *     if it merely looks outdated, it may be another visitor's personal version.
         */
        void concluded(AuditLog.Result result, boolean isCopyWrong);
    }

    /** A comparison that is waiting for its turn or for more responses. */
    private record Case(
            Subject subject,
            Words own,
            boolean isStorable,
            @Nullable Words cached,
            long receivedNanos,
            List<Words> repetitions) {
        int bytes() {
            return OVERHEAD_BYTES
                    + subject.bytes()
                    + own.bytes()
                    + (cached == null ? 0 : cached.bytes());
        }
    }

    /** Creates an instance that is confined to the given worker. */
    public Comparisons(SteadyClock clock, Worker worker) {
        this.clock = clock;
        this.worker = worker;
    }

    /**
     * Starts a comparison, unless too many are already waiting.
     *
     * @param own the origin's response to the visitor
     * @param cached the cached response, or null if the visitor bypassed the cache
     */
    public void compare(Subject subject, RecordedResponse own, @Nullable RecordedResponse cached) {
        String variant = subject.variant();
        Page known = busy.getOrDefault(variant, idle.get(variant));
        if (known == null && cached != null && own.isSameAs(cached)) {
            subject.concluded(AuditLog.Result.SAME, false);
            return;
        }
        Words ownWords = waitingBytes < MAX_BYTES ? wordsOf(own) : null;
        Words cachedWords = cached == null || ownWords == null ? null : wordsOf(cached);
        if (ownWords != null && (cached == null || cachedWords != null)) {
            Page page = known == null ? new Page(variant) : known;
            page.add(
                    new Case(
                            subject,
                            ownWords,
                            subject.isStorable(own),
                            cachedWords,
                            clock.nanoTime(),
                            new ArrayList<>()));
        }
    }

    /** Returns the words of a response, or null if it cannot be compared. */
    private static @Nullable Words wordsOf(RecordedResponse response) {
        int status = response.head().status();
        if (status >= 500 || REJECTIONS.contains(status)) {
            return null;
        }
        try {
            return new Words(response);
        } catch (IOException e) {
            LOG.debug("cannot compare a response: {}", e.getMessage());
            return null;
        }
    }

    /**
     * The comparison state for one variant of a page. Its comparisons run one at a time, so that
     * they can share the samples.
     */
    private final class Page {
        private final String variant;
        private final Queue<Case> cases = new ArrayDeque<>();
        private @Nullable Baseline baseline;

        /**
         * A response to a visitor that serves as a second point of comparison, in case the cached
         * response is absent or is itself personalized.
         */
        private @Nullable Words ordinary;

        /** The time from which requests may be compared with the {@link #ordinary} response. */
        private long ordinarySinceNanos;

        /** Whether the {@link #ordinary} response is known to have been sent to a guest. */
        private boolean isOrdinaryPublic;

        /** Whether the cache could have stored the response that last renewed the baseline. */
        private boolean isStorable = true;

        /** The checksum of the last cached response that was found to be wrong, or -1. */
        private long disputed = -1;

        Page(String variant) {
            this.variant = variant;
        }

        void add(Case next) {
            cases.add(next);
            waitingBytes += next.bytes();
            if (busy.putIfAbsent(variant, this) == null) {
                idle.remove(variant);
                startNext();
            }
        }

        private void startNext() {
            Case current = cases.peek();
            if (current == null) {
                busy.remove(variant);
                if (baseline != null) {
                    idle.put(
                            variant,
                            this,
                            OVERHEAD_BYTES
                                    + baseline.first().bytes()
                                    + (ordinary == null ? 0 : ordinary.bytes()));
                }
            } else if (isIdentical(current) && current.own().checksum() != disputed) {
                conclude(current, AuditLog.Result.SAME, false);
            } else {
                if (baseline != null
                        && baseline.hasVolatileParts()
                        && clock.nanoTime() - baseline.createdNanos() > VOLATILE_NANOS) {
                    baseline = null;
                }
                advance(current);
            }
        }

        private static boolean isIdentical(Case current) {
            Words cached = current.cached();
            return cached != null && cached.checksum() == current.own().checksum();
        }

        /** Either concludes a comparison or requests the next response that it needs. */
        private void advance(Case current) {
            Baseline known = baseline;
            Words cached = current.cached();
            if (known == null) {
                renewBaseline(current);
            } else if (known.samples() == 1) {
                var _ = worker.schedule(() -> extend(known, current), SAMPLE_GAP_NANOS);
            } else if (cached != null
                    && known.first().status() != cached.status()
                    && known.first().status() != current.own().status()) {
                // The baseline is obsolete, or the origin does not show this page to the edge at
                // all.
                if (isTrusted(known, current)) {
                    explainRefusal(known, current);
                } else {
                    renewBaseline(current);
                }
            } else if (cached == null
                    && !current.isStorable()
                    && !isStorable
                    && isTrusted(known, current)) {
                // The origin now keeps the page out of the cache, so its differences are harmless.
                conclude(current, AuditLog.Result.VOLATILE, false);
            } else {
                judge(known, current);
            }
        }

        /** Finds out whether the visitor would be refused as well without their credentials. */
        private void explainRefusal(Baseline known, Case current) {
            Subject subject = current.subject();
            if (!subject.isMember()) {
                finish();
                return;
            }
            int refusal = known.first().status();
            subject.repeatAsGuest(response -> {
                if (response.isPresent() && response.get().head().status() == refusal) {
                    conclude(current, AuditLog.Result.PERSONALIZED, true);
                } else {
                    finish();
                }
            });
        }

        private boolean isTrusted(Baseline known, Case current) {
            return current.receivedNanos() - known.sampledNanos() < TRUSTED_NANOS;
        }

        private void judge(Baseline known, Case current) {
            Words cached = current.cached();
            Baseline.Deviations own = known.deviationsOf(current.own());
            Baseline.Deviations ofCache = cached == null ? own : known.deviationsOf(cached);
            Baseline.Deviations personal =
                    cached == null
                            ? personalWithoutCopy(known, current, own)
                            : own.minus(usual(known, current, ofCache));
            if (!personal.isEmpty()) {
                confirm(known, current, personal, cached != null && !ofCache.isEmpty());
            } else if (cached != null && !ofCache.minus(own).isEmpty()) {
                if (disputed != cached.checksum()) {
                    disputed = cached.checksum();
                    setOrdinary(
                            current.own(), current.receivedNanos(), !current.subject().isMember());
                }
                conclude(current, AuditLog.Result.OUTDATED, true);
            } else {
                if (cached == null && !current.subject().isMember()) {
                    setOrdinary(current.own(), current.subject().requestedNanos(), true);
                }
                conclude(
                        current,
                        isIdentical(current) ? AuditLog.Result.SAME : AuditLog.Result.VOLATILE,
                        false);
            }
        }

        /** Returns the deviations of the cached response that all visitors seem to get. */
        private Baseline.Deviations usual(
                Baseline known, Case current, Baseline.Deviations ofCache) {
            // A request that overlapped with an edit must not be compared with the newer page.
            return ordinary != null && current.subject().requestedNanos() - ordinarySinceNanos >= 0
                    ? ofCache.sharedWith(known.deviationsOf(ordinary))
                    : ofCache;
        }

        /**
         * Returns the personal deviations of a visitor who bypassed the cache. A signed-in
         * visitor's deviations are ignored only if an anonymous visitor's response has them too,
         * because all signed-in visitors may get the same restricted content.
         */
        private Baseline.Deviations personalWithoutCopy(
                Baseline known, Case current, Baseline.Deviations own) {
            if (current.subject().isMember() && !isOrdinaryPublic) {
                return own;
            }
            return own.minus(ordinary == null ? own : known.deviationsOf(ordinary));
        }

        private void setOrdinary(Words response, long sinceNanos, boolean isPublic) {
            isOrdinaryPublic = isPublic;
            ordinary = response;
            ordinarySinceNanos = sinceNanos;
        }

        /**
         * Rules out an edit and random content before concluding that a response is personalized.
         */
        private void confirm(
                Baseline known, Case current, Baseline.Deviations personal, boolean isCopyWrong) {
            Subject subject = current.subject();
            boolean isExpected = subject.isExcluded();
            int samples =
                    subject.isRepeatable() ? SAMPLES_WITH_REPETITIONS : SAMPLES_WITHOUT_REPETITIONS;
            if (current.repetitions().stream()
                    .map(known::deviationsOf)
                    .reduce(personal, Baseline.Deviations::sharedWith)
                    .isEmpty()) {
                conclude(current, AuditLog.Result.VOLATILE, false);
            } else if (known.sampledNanos() - current.receivedNanos() < 0
                    && !(isExpected && isTrusted(known, current))) {
                renewBaseline(current);
            } else if (!isExpected
                    && subject.isRepeatable()
                    && current.repetitions().size() < REPETITIONS) {
                subject.repeat(resume(current, current.repetitions()::add));
            } else if (!isExpected && known.samples() < samples) {
                extend(known, current);
            } else {
                Words cached = current.cached();
                if (ordinary == null && cached != null) {
                    setOrdinary(cached, subject.requestedNanos(), false);
                }
                conclude(current, AuditLog.Result.PERSONALIZED, isCopyWrong);
            }
        }

        /** Takes a sample, and starts a new baseline if the page has changed. */
        private void renewBaseline(Case current) {
            long now = clock.nanoTime();
            Subject subject = current.subject();
            var next =
                    resume(
                            current,
                            sample -> {
                                if (baseline != null && baseline.deviationsOf(sample).isEmpty()) {
                                    baseline.add(sample, now);
                                } else {
                                    baseline = new Baseline(sample, now);
                                }
                            });
            subject.sample(response -> {
                isStorable = response.map(subject::isStorable).orElse(true);
                next.accept(response);
            });
        }

        /** Takes a sample to learn more about the volatile parts. */
        private void extend(Baseline known, Case current) {
            long now = clock.nanoTime();
            current.subject().sample(resume(current, sample -> known.add(sample, now)));
        }

        /**
         * Returns a callback that uses a response and continues the comparison, or abandons it if
         * there is no usable response.
         */
        private Consumer<Optional<RecordedResponse>> resume(Case current, Consumer<Words> use) {
            return response -> {
                Words words = response.isPresent() ? wordsOf(response.get()) : null;
                if (words != null) {
                    use.accept(words);
                    advance(current);
                    return;
                }
                // Discard an incomplete baseline, because a much later sample would make edits look
                // volatile.
                if (baseline != null && baseline.samples() == 1) {
                    baseline = null;
                }
                finish();
            };
        }

        private void conclude(Case current, AuditLog.Result result, boolean isCopyWrong) {
            finish();
            current.subject().concluded(result, isCopyWrong);
        }

        private void finish() {
            waitingBytes -= cases.remove().bytes();
            worker.execute(this::startNext);
        }
    }
}
