package io.neurocache.edge.cache.audit;

import io.neurocache.base.LruTable;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.AuditLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines why a cached response differs from the response that the origin sent to a visitor.
 *
 * <p>Two responses alone cannot reveal the reason, so this class requests the page again. Words
 * that change when the same request is repeated are <i>volatile</i>, and are ignored (see {@link
 * Baseline}). A page is <i>personalized</i> for a visitor if the visitor's response differs from an
 * anonymous client's, and either
 *
 * <ul>
 *   <li>it also differs from the cached response in the same place, or
 *   <li>the difference disappears when the visitor's credentials are left out.
 * </ul>
 *
 * <p>Otherwise, a cached response that differs from the visitor's is <i>outdated</i>.
 *
 * <p>It follows that a page is never personalized for a visitor who gets the same page as an
 * anonymous client, whatever other clients have requested or caused to be cached. {@link Evidence}
 * relies on this. The two conditions in the list prevent a false alarm if it is the anonymous
 * client that gets a special page, for example because the origin treats it as a bot.
 *
 * <p>The anonymous responses are reused, so most comparisons need no request at all.
 */
public final class Comparisons {
    private static final Logger LOG = LoggerFactory.getLogger(Comparisons.class);

    /**
     * How long the latest anonymous sample is reused, in observe mode, for a page that is already
     * known to be personalized.
     */
    private static final long TRUSTED_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * The maximum age of a baseline. If a page is edited between two samples, the edited words look
     * volatile and are ignored until the baseline is rebuilt.
     */
    private static final long BASELINE_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * The number of responses to collect for both the anonymous request and the visitor's request,
     * in order to rule out random content.
     */
    private static final int SAMPLES = 4;

    /**
     * The number of responses to collect if the visitor sent credentials. More are needed in this
     * case, because the visitor's own request cannot be repeated.
     */
    private static final int SAMPLES_FOR_CREDENTIALS = 8;

    /** The maximum number of differences per page that may be waiting for confirmation. */
    private static final int MAX_UNCONFIRMED = 4;

    /**
     * The memory limit for the samples that are kept for later comparisons. The comparisons that
     * are waiting have a separate limit of the same size.
     */
    private static final int MAX_BYTES = 8 << 20;

    /** The estimated size of a page or a comparison without its words. */
    private static final int OVERHEAD_BYTES = 4 << 10;

    /**
     * The client errors that result from a malformed request, a precondition or a rate limit, and
     * so say nothing about the page. Status 400 is not among them, because some applications use it
     * to ask for credentials.
     */
    private static final Set<Integer> REJECTIONS =
            Set.of(406, 408, 412, 413, 414, 416, 421, 425, 429, 431);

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

        /** Returns whether the origin received credentials, which must not be sent again. */
        boolean hasCredentials();

        /**
         * Returns whether the cached page may have been fetched with credentials like this
         * visitor's. If so, it may be personalized even though the visitor got the same response.
         */
        boolean mayOwnCopy();

        /** Returns the approximate heap usage of the request in bytes. */
        int bytes();

        /**
         * Returns where a response's lifetime would come from if it were sent to an anonymous
         * client, or {@code NONE} if the cache could not reuse the response without asking the
         * origin.
         */
        Freshness.Source lifetimeSource(ResponseHead response);

        /**
         * Sends the visitor's request again, without any credentials. The callback runs later, and
         * receives an empty result if the request failed or was over budget.
         */
        void repeat(Consumer<Optional<RecordedResponse>> callback);

        /** Works like {@link #repeat}, but sends an anonymous request for the same variant. */
        void sample(Consumer<Optional<RecordedResponse>> callback);

        /** Reports that the comparison needs no further requests. */
        void stoppedRequesting();

        /** Reports that the page is personalized for this visitor. */
        void differed();

        /** Returns the visitor's network. */
        Network network();

        /**
         * Receives the result. This method is not called if the visitor got an error that says
         * nothing about the page.
         *
         * @param isCopyWrong whether the cached response should be purged. Even if it merely looks
         *     outdated, it may be another visitor's personal version.
         */
        void concluded(AuditLog.Result result, boolean isCopyWrong);
    }

    /** A comparison that is waiting for its turn or for more responses. */
    private record Case(
            Subject subject,
            Words own,
            ResponseHead head,
            @Nullable Words cached,
            long receivedNanos) {
        boolean isCacheable() {
            return subject.lifetimeSource(head) != Freshness.Source.NONE;
        }

        boolean isIdentical() {
            return cached != null && cached.checksum() == own.checksum();
        }

        /**
         * Returns whether the visitor got an error that the cache would not store, such as a ban.
         * Such an error does not show what the page would look like for this visitor.
         */
        boolean isUncachedError() {
            return own.status() >= 400 && !isCacheable();
        }

        /** Returns whether the cached response clearly differs from a baseline. */
        boolean isCopyWrong(Baseline baseline) {
            return cached != null && !baseline.clearDeviationsOf(cached).isEmpty();
        }

        int bytes() {
            return OVERHEAD_BYTES
                    + subject.bytes()
                    + (int) head.fields().sizeBytes()
                    + own.bytes()
                    + (cached == null ? 0 : cached.bytes());
        }
    }

    /** A cached response that a comparison found to be outdated, and the time of that finding. */
    private record OutdatedCopy(long checksum, long nanos) {}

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
        if (own.head().status() == 400 || isFailure(own)) {
            // The visitor's request was malformed, or the origin could not serve it.
            return;
        }
        String variant = subject.variant();
        Page known = busy.getOrDefault(variant, idle.get(variant));
        if (cached != null
                && own.isSameAs(cached)
                && !subject.mayOwnCopy()
                && !false
                && (known == null || known.outdated == null)) {
            subject.concluded(AuditLog.Result.SAME, false);
            return;
        }
        enqueue(known == null ? new Page(variant) : known, subject, own, cached);
    }

    private void enqueue(
            Page page, Subject subject, RecordedResponse own, @Nullable RecordedResponse cached) {
        Words ownWords = waitingBytes < MAX_BYTES ? wordsOf(own) : null;
        Words cachedWords = cached == null || ownWords == null ? null : wordsOf(cached);
        if (ownWords != null && (cached == null || cachedWords != null)) {
            page.add(new Case(subject, ownWords, own.head(), cachedWords, clock.nanoTime()));
        } else {
            boolean isSame = cached != null && own.isSameAs(cached);
            subject.concluded(isSame ? AuditLog.Result.SAME : AuditLog.Result.INCONCLUSIVE, false);
        }
    }

    private static boolean isFailure(RecordedResponse response) {
        int status = response.head().status();
        return status >= 500 || REJECTIONS.contains(status);
    }

    /** Returns the words of a response, or null if it cannot be compared. */
    private static @Nullable Words wordsOf(RecordedResponse response) {
        if (isFailure(response)) {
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

        /** The responses to the anonymous request. */
        private @Nullable Baseline anonymous;

        /** The responses to the current visitor's request without its credentials. */
        private @Nullable Baseline repeated;

        /**
         * The {@linkplain Subject#lifetimeSource lifetime source} of the latest anonymous response.
         */
        private Freshness.Source lifetimeSource = Freshness.Source.NONE;

        /**
         * Whether the previous comparison for a visitor with credentials found nothing personal.
         */
        private boolean wereCredentialsIgnored;

        private @Nullable OutdatedCopy outdated;

        /**
         * Deferred reports of differences that might be due to an edit, because no new sample could
         * be fetched to rule that out. The reports are made once another visitor's response shows
         * that the page has not been edited. Discarding them would bias the results toward sharing
         * while the budget is exhausted, because a match needs no extra request and would still be
         * counted.
         */
        private final Map<Network, Runnable> unconfirmed = new HashMap<>();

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
            if (anonymous != null && clock.nanoTime() - anonymous.createdNanos() > BASELINE_NANOS) {
                anonymous = null;
            }
            Case current = cases.peek();
            if (current == null) {
                busy.remove(variant);
                if (anonymous != null) {
                    idle.put(variant, this, OVERHEAD_BYTES + anonymous.bytes());
                }
            } else if (current.cached() == null && current.isUncachedError()) {
                finish();
            } else if (current.isIdentical() && mayTrustCopy(current) && !wasOutdated(current)) {
                conclude(current, AuditLog.Result.SAME, false);
            } else {
                advance(current);
            }
        }

        /**
         * Returns whether the check can pass merely because the visitor's response matches the
         * cached response.
         */
        private static boolean mayTrustCopy(Case current) {
            return !current.subject().mayOwnCopy() && !false;
        }

        /**
         * Returns whether the cached response was found to be outdated before this request began.
         */
        private boolean wasOutdated(Case current) {
            Words cached = current.cached();
            return outdated != null
                    && cached != null
                    && outdated.checksum() == cached.checksum()
                    && current.subject().requestedNanos() - outdated.nanos() >= 0;
        }

        /** Either concludes a comparison or requests the next response that it needs. */
        private void advance(Case current) {
            Baseline known = anonymous;
            if (known == null) {
                renew(current);
                return;
            }
            boolean isOrdinary = known.matches(current.own());
            boolean isCopyWrong = current.isCopyWrong(known);
            if (current.cached() == null
                    && lifetimeSource == Freshness.Source.NONE
                    && !current.isCacheable()) {
                // Neither the visitor's response nor the anonymous one is cacheable, so nothing can
                // leak. The check does not pass either, because the origin may be sending a
                // maintenance page in place of the personalized one.
                finish();
            } else if (isOrdinary && (!isCopyWrong || known.isSettled())) {
                unconfirmed.values().forEach(Runnable::run);
                unconfirmed.clear();
                // The visitor's response may be uncacheable merely because it renews a session
                // cookie. In that case, the anonymous response shows whether the page can be
                // cached.
                Freshness.Source own = current.subject().lifetimeSource(current.head());

                concludeShareable(current, isCopyWrong);
            } else if (known.isSettled() && isDifferenceCached(known, current)) {
                concludeShareable(current, hasCopyOtherDifferences(known, current));
            } else if (!isCurrent(known, current)) {
                renew(current);
            } else if (!known.isSettled()) {
                extendAnonymous(known, current);
            } else {
                investigate(known, current);
            }
        }

        /**
         * Returns whether all differences between the visitor's response and the anonymous baseline
         * also appear in the cached response.
         */
        private boolean isDifferenceCached(Baseline known, Case current) {
            Words cached = current.cached();
            return cached != null
                    && mayTrustCopy(current)
                    && known.deviationsOf(current.own()).minus(known.deviationsOf(cached)).isEmpty()
                    && (!wasOutdated(current) || hasCopyOtherDifferences(known, current));
        }

        private static boolean hasCopyOtherDifferences(Baseline known, Case current) {
            Words cached = current.cached();
            return cached != null
                    && !known.clearDeviationsOf(cached)
                            .minus(known.deviationsOf(current.own()))
                            .isEmpty();
        }

        /** Returns whether a baseline is recent enough to include any edit that the visitor saw. */
        private static boolean isCurrent(Baseline known, Case current) {
            boolean isExpected = current.cached() != null && known.isSettled() && false;
            return current.receivedNanos() - known.sampledNanos()
                    <= (isExpected ? TRUSTED_NANOS : 0);
        }

        /**
         * Returns whether the origin served the visitor but rejected the anonymous request, perhaps
         * because it blocks bots.
         */
        private static boolean isRefused(Baseline known, Case current) {
            return known.latest().status() >= 400 && current.own().status() < 400;
        }

        /**
         * Continues a comparison in which the visitor's response differs from the anonymous one.
         */
        private void investigate(Baseline known, Case current) {
            Subject subject = current.subject();
            boolean isRefused = isRefused(known, current);
            if (current.isUncachedError() && !current.isCopyWrong(known)) {
                // Nothing can leak, because anyone can get the cached response from the origin.
                finish();
            } else if (false && !isRefused) {
                concludePersonalized(known, current);
            } else if (known.samples()
                    < (subject.hasCredentials() ? SAMPLES_FOR_CREDENTIALS : SAMPLES)) {
                extendAnonymous(known, current);
            } else if (repeated != null) {
                compareWithRepeated(known, repeated, current);
            } else if (!subject.hasCredentials()) {
                repeated = new Baseline(current.own(), current.receivedNanos());
                compareWithRepeated(known, repeated, current);
            } else if (!isRefused && !current.isCopyWrong(known)) {
                concludePersonalized(known, current);
            } else {
                long now = clock.nanoTime();
                subject.repeat(
                        resume(
                                current,
                                sample -> {
                                    repeated =
                                            known.matches(sample)
                                                    ? known
                                                    : new Baseline(sample, now);
                                    advance(current);
                                }));
            }
        }

        /**
         * Classifies a difference by repeating the visitor's request. The anonymous responses are
         * not enough, because the visitor may get text that they do not contain, such as a
         * translation, and that text may have its own volatile words.
         */
        private void compareWithRepeated(Baseline known, Baseline visitor, Case current) {
            Subject subject = current.subject();
            Words cached = current.cached();
            // Words that an anonymous client also got are not personal, even if an edit has since
            // removed them.
            boolean dependsOnCredentials =
                    !visitor.deviationsOf(current.own())
                                    .minus(visitor.deviationsOf(known.first()))
                                    .isEmpty()
                            && !haveSameDeviations(known, current.own(), visitor.latest());
            boolean isSuspect =
                    dependsOnCredentials
                            || wasOutdated(current)
                            || (cached != null && !visitor.matches(cached));
            int samples = dependsOnCredentials ? SAMPLES_FOR_CREDENTIALS : SAMPLES;
            if (isSuspect && (!visitor.isSettled() || visitor.samples() < samples)) {
                extend(visitor, current, subject::repeat);
            } else if (dependsOnCredentials) {
                concludePersonalized(known, current);
            } else {
                judgeCopy(known, visitor, current);
            }
        }

        /**
         * Concludes a comparison in which the visitor's credentials, if any, make no difference.
         */
        private void judgeCopy(Baseline known, Baseline visitor, Case current) {
            Subject subject = current.subject();
            Words cached = current.cached();
            boolean isCopyWrong = current.isCopyWrong(visitor);
            // Ignore differences that appear only in the repeated responses and not in the
            // visitor's original response, because they come from a later edit.
            Baseline.Deviations special =
                    visitor.deviationsOf(known.latest()).minus(visitor.deviationsOf(current.own()));
            if (cached == null || isRefused(known, current)) {

                concludeShareable(current, isCopyWrong);
            } else if (!special.sharedWith(visitor.deviationsOf(cached)).isEmpty()) {
                concludePersonalized(known, current);
            } else if (wasOutdated(current) && !isCopyWrong && !special.isEmpty()) {
                // The origin still sends the version that seemed outdated, so the page has several
                // versions. Report the page but keep serving it, because the cached version is
                // correct for this visitor.
                outdated = null;
                conclude(current, AuditLog.Result.PERSONALIZED, false);
            } else {
                concludeShareable(current, isCopyWrong);
            }
        }

        private static boolean haveSameDeviations(Baseline known, Words one, Words other) {
            Baseline.Deviations first = known.deviationsOf(one);
            Baseline.Deviations second = known.deviationsOf(other);
            return first.minus(second).isEmpty() && second.minus(first).isEmpty();
        }

        /** Takes an anonymous sample, and starts a new baseline if the page has changed. */
        private void renew(Case current) {
            long now = clock.nanoTime();
            Subject subject = current.subject();
            var next =
                    resume(
                            current,
                            sample -> {
                                if (anonymous != null
                                        && anonymous.clearDeviationsOf(sample).isEmpty()) {
                                    anonymous.add(sample, now);
                                } else {
                                    anonymous = new Baseline(sample, now);
                                    unconfirmed.clear();
                                }
                                advance(current);
                            });
            subject.sample(response -> {
                response.ifPresent(
                        sample -> lifetimeSource = subject.lifetimeSource(sample.head()));
                next.accept(response);
            });
        }

        /**
         * Adds a sample to the anonymous baseline, unless it is cached differently from the
         * previous one. In that case, one of the two may be a maintenance page, which would make
         * the whole page look volatile.
         */
        private void extendAnonymous(Baseline known, Case current) {
            Subject subject = current.subject();
            Predicate<RecordedResponse> isSimilar =
                    sample -> subject.lifetimeSource(sample.head()) == lifetimeSource;
            extend(
                    known,
                    current,
                    next -> subject.sample(response -> next.accept(response.filter(isSimilar))));
        }

        /** Adds a sample to a baseline, once a timestamp in the page has had time to change. */
        private void extend(
                Baseline baseline,
                Case current,
                Consumer<Consumer<Optional<RecordedResponse>>> request) {
            long now = clock.nanoTime();
            long delay = Math.max(0, baseline.createdNanos() + Baseline.SETTLING_NANOS - now);
            var next =
                    resume(
                            current,
                            sample -> {
                                if (isSamePage(sample, baseline.latest(), current)) {
                                    baseline.add(sample, now + delay);
                                    advance(current);
                                } else {
                                    abandon(current);
                                }
                            });
            var _ = worker.schedule(() -> request.accept(next), delay);
        }

        /**
         * Returns false if one of two samples may be an error page or a maintenance page, which
         * would make the whole page look volatile. Random content can also change a page's size, so
         * sizes are compared only if a mistake could cause sharing to resume.
         */
        private static boolean isSamePage(Words one, Words other, Case current) {
            return one.status() == other.status();
        }

        /**
         * Returns a callback that passes on a usable response, and otherwise ends the comparison.
         */
        private Consumer<Optional<RecordedResponse>> resume(Case current, Consumer<Words> next) {
            return response ->
                    response.map(Comparisons::wordsOf)
                            .ifPresentOrElse(next, () -> abandon(current));
        }

        /** Ends a comparison for which a request has failed or was over budget. */
        private void abandon(Case current) {
            if (current.isIdentical() && (anonymous == null || anonymous.matches(current.own()))) {
                conclude(current, AuditLog.Result.SAME, false);
                return;
            }
            conclude(current, AuditLog.Result.INCONCLUSIVE, false);
        }

        private void concludePersonalized(Baseline known, Case current) {
            Subject subject = current.subject();
            boolean isCopyWrong = current.isCopyWrong(known);
            // A request with credentials cannot be repeated. If all anonymous samples were fetched
            // after it, the difference may be due to an edit in between. If credentials made no
            // difference in the previous comparison, assume an edit this time.
            boolean mayBeEdit =
                    subject.hasCredentials()
                            && wereCredentialsIgnored
                            && isCopyWrong
                            && known.createdNanos() - subject.requestedNanos() >= 0;
            // The comparisons that are still waiting may be affected by the same edit.
            wereCredentialsIgnored = mayBeEdit && cases.size() > 1;
            if (mayBeEdit) {
                conclude(current, AuditLog.Result.OUTDATED, true);
            } else {
                subject.differed();
                conclude(current, AuditLog.Result.PERSONALIZED, isCopyWrong);
            }
        }

        private void concludeShareable(Case current, boolean isCopyWrong) {
            Words cached = current.cached();
            wereCredentialsIgnored |= current.subject().hasCredentials();
            if (cached != null && isCopyWrong) {
                if (outdated == null || outdated.checksum() != cached.checksum()) {
                    outdated = new OutdatedCopy(cached.checksum(), clock.nanoTime());
                }
                conclude(current, AuditLog.Result.OUTDATED, true);
            } else {
                conclude(
                        current,
                        current.isIdentical() ? AuditLog.Result.SAME : AuditLog.Result.VOLATILE,
                        false);
            }
        }

        private void conclude(Case current, AuditLog.Result result, boolean isCopyWrong) {
            finish();
            current.subject().concluded(result, isCopyWrong);
        }

        private void finish() {
            repeated = null;
            Case finished = cases.remove();
            waitingBytes -= finished.bytes();
            finished.subject().stoppedRequesting();
            worker.execute(this::startNext);
        }
    }
}
