package io.neurocache.edge.cache.audit;

import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.AuditLog.Load;
import io.neurocache.edge.model.insight.AuditLog.Result;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Judges the checks of one variant of a page, and keeps their results in the {@link AuditLog} up to
 * date. A response that differs from the cached copy is inconclusive until the page's {@link
 * VersionHistory} shows why.
 *
 * <p>Only a change outside the page's {@link Widgets} makes a copy outdated. A personalized widget
 * is still a leak.
 *
 * <p>This class is not thread-safe.
 */
public final class CheckedPage {
    /** The approximate heap usage of an instance with a full history, not counting its key. */
    public static final int BYTES = 9 << 10;

    /** The most requests that the node sends to explain one difference. */
    private static final int MAX_SAMPLES = 16;

    /**
     * How long evidence is collected, after which a page that seemed random gets another chance.
     */
    private static final long LIFETIME_MILLIS = Duration.ofDays(1).toMillis();

    private final AuditLog log;
    private final String site;
    private final String key;
    private final long createdMillis;
    private final VersionHistory stable = new VersionHistory();

    /** The history with harmless differences included, which reveals one that is personal. */
    private final VersionHistory exact = new VersionHistory();

    /** The history without widgets, which can be judged even if they are random. */
    private final VersionHistory content = new VersionHistory();

    /** Whether the latest response differed from the copy outside its widgets. */
    private boolean hasOtherContent;

    /** How many of the inconclusive responses differed from the copy outside its widgets. */
    private long contentDifferences;

    private final Map<Result, Long> reported = new EnumMap<>(Result.class);
    private Load saved = Load.NONE;
    private Result latest = Result.SAME;
    private boolean hasStandIn;
    private @Nullable PageVersion sample;
    private int samples;

    /** Starts with no evidence about the page that has the given cache key. */
    public CheckedPage(AuditLog log, String site, String key, long nowMillis) {
        this.log = log;
        this.site = site;
        this.key = key;
        this.createdMillis = nowMillis;
    }

    /** Returns whether the evidence is so old that the page should be judged afresh. */
    public boolean isExpired(long nowMillis) {
        return nowMillis - createdMillis > LIFETIME_MILLIS;
    }

    /**
     * Notes that a trial has stored a visitor's successful response in place of the node's own. If
     * the origin turns out to refuse the node, the page would never have been cached, so its
     * results and savings are withdrawn.
     *
     * @param saving what the trial has counted as saved by the hit that is compared next
     */
    public void usedStandIn(Load saving) {
        hasStandIn = true;
        saved = saved.plus(saving);
    }

    /**
     * Compares the origin's response to a visitor with the cached copy.
     *
     * @param visitor a hash that is the same for repeated requests of one visitor
     */
    public void compare(long visitor, PageVersion response, PageVersion copy, long nowMillis) {
        stable.addCopy(copy.stable());
        exact.addCopy(copy.exact());
        content.addCopy(copy.content());
        if (response.isRefusal() && copy.status() < 300) {
            latest = Result.REFUSED;
        } else {
            add(visitor, response);
            Result ifSimilar = response.exact() == copy.exact() ? Result.SAME : Result.VOLATILE;
            latest = response.stable() == copy.stable() ? ifSimilar : Result.INCONCLUSIVE;
            hasOtherContent = latest == Result.INCONCLUSIVE && response.content() != copy.content();
            contentDifferences += hasOtherContent ? 1 : 0;
        }
        report(latest, 1);
        judge(nowMillis);
    }

    /** Adds the origin's response to the node's own request. */
    public void sampled(PageVersion response, long nowMillis) {
        sample = response;
        samples++;
        // An origin that blocks bots may well send all of its visitors the same page.
        if (!response.isRefusal()) {
            add(VersionHistory.NODE, response);
        }
        judge(nowMillis);
    }

    private void add(long requester, PageVersion version) {
        stable.add(requester, version.stable());
        exact.add(requester, version.exact());
        content.add(requester, version.content());
    }

    private void judge(long nowMillis) {
        if (isClosedToNode()) {
            for (Result result : Result.values()) {
                report(result, -count(result));
            }
            log.observed(site, Load.NONE, saved.negated());
            saved = Load.NONE;
            contentDifferences = 0;
            return;
        }
        long personalized = count(Result.PERSONALIZED);
        if (stable.isPersonalized()) {
            contentDifferences = 0;
            move(Result.INCONCLUSIVE, Result.PERSONALIZED);
        } else if (content.isPersonalized()) {
            explainContentDifferences(Result.PERSONALIZED);
        } else if (exact.isPersonalized()) {
            move(Result.VOLATILE, Result.PERSONALIZED);
        } else {
            judgeChanges();
        }
        boolean isLeak = latest == Result.REFUSED || count(Result.PERSONALIZED) > personalized;
        if (isLeak && !isUnverified()) {
            log.raiseAlarm(site, key, nowMillis);
        }
    }

    /** Judges the differences that do not depend on the visitor. */
    private void judgeChanges() {
        if (content.isEdited()) {
            explainContentDifferences(Result.OUTDATED);
        } else if (content.isRandom() || content.alternates()) {
            contentDifferences += count(Result.OUTDATED);
            move(Result.OUTDATED, Result.INCONCLUSIVE);
        }
        if (stable.isEdited()) {
            move(
                    Result.INCONCLUSIVE,
                    Result.VOLATILE,
                    count(Result.INCONCLUSIVE) - contentDifferences);
        }
        if (relevant().isEdited()) {
            samples = 0;
        }
    }

    private void explainContentDifferences(Result result) {
        move(Result.INCONCLUSIVE, result, contentDifferences);
        contentDifferences = 0;
    }

    /** Returns the history that can explain the latest difference. */
    private VersionHistory relevant() {
        return hasOtherContent ? content : stable;
    }

    private boolean isUnverified() {
        return hasStandIn && sample == null;
    }

    private boolean isClosedToNode() {
        return hasStandIn
                && sample != null
                && (sample.isRefusal() || (sample.status() >= 300 && stable.alternates()));
    }

    /** Returns whether the latest visitor got a different page, and further checks may show why. */
    public boolean isUnexplained() {
        return latest == Result.INCONCLUSIVE
                && (hasOtherContent ? contentDifferences : count(Result.INCONCLUSIVE)) > 0
                && !relevant().isRandom()
                && samples < MAX_SAMPLES;
    }

    /** Returns whether a request by the node would add to the evidence. */
    public boolean wantsSample() {
        if (sample == null) {
            return latest == Result.REFUSED
                    ? hasStandIn
                    : latest == Result.INCONCLUSIVE && !relevant().isRandom();
        }
        return !sample.isRefusal() && isUnexplained() && !relevant().isSampled();
    }

    /**
     * Returns whether the page seems to have been edited, which more requests by the node can
     * confirm.
     */
    public boolean mayBeEdited() {
        return isUnexplained()
                && relevant().isSampled()
                && !relevant().alternates()
                && relevant().isRepeated();
    }

    private void move(Result from, Result to) {
        move(from, to, count(from));
    }

    private void move(Result from, Result to, long responses) {
        report(to, responses);
        report(from, -responses);
    }

    private void report(Result result, long responses) {
        if (responses != 0) {
            reported.merge(result, responses, Long::sum);
            log.checked(site, key, result, responses);
        }
    }

    private long count(Result result) {
        return reported.getOrDefault(result, 0L);
    }
}
