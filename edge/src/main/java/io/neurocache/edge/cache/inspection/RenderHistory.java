package io.neurocache.edge.cache.inspection;

import io.neurocache.base.LruTable;
import io.neurocache.edge.cache.fill.HintTable;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.environment.SteadyClock;
import java.time.Duration;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what visitors have got for each URL, and what went wrong with its latest renders.
 *
 * <p>One difference between two renders proves nothing, because the page may have been edited in
 * between. The node's answer is then merely {@linkplain Reason#UNCONFIRMED unconfirmed}, and the
 * next visitor's response decides. If it matches, the page has changed and is stored on the next
 * request. If it differs again, the page has a random value or the node gets a page of its own.
 *
 * <p>Anything may be forgotten at any time. That costs a miss, but never lets a guest page be
 * stored without a comparison.
 */
final class RenderHistory {
    /** How many differences in a row show that they are not caused by an edit. */
    private static final int CONCLUSIVE = 2;

    /** The start of the key under which a site's layout is remembered. */
    private static final String LAYOUT = "layout ";

    private static final Duration KEPT = Duration.ofDays(30);
    private static final int MAX_DOUBT_BYTES = 2 << 20;
    private static final int DOUBT_BYTES = 200;

    private final SteadyClock clock;
    private final ToLongFunction<String> hash;

    /**
     * The last render that visitors got. The node sends its own request for every URL that its
     * hints remember, so this table is as large as theirs.
     */
    private final HintTable references = new HintTable();

    /** The URLs whose latest renders were defective or differed. Guarded by this. */
    private final LruTable<Doubt> doubts = new LruTable<>(MAX_DOUBT_BYTES);

    /**
     * What was found in the body of one response.
     *
     * @param defect what is wrong with this render regardless of any other, or {@link Label#NONE}
     */
    record Sample(Render render, RandomValues values, Label defect) {}

    /**
     * A render that visitors have got.
     *
     * @param isFromReader whether one of the site's ordinary readers got it
     */
    private record Reference(Render render, boolean isFromReader) {}

    /** The recent history of a URL that cannot be stored at the moment. */
    private static final class Doubt {
        @Nullable Render last;

        /** The variant for which the node got the last render, or null if a visitor got it. */
        @Nullable String nodeVariant;

        /** How many answers in a row have shown that the node gets something else. */
        int disagreements;

        /** How many renders in a row have had other random values than the one before. */
        int changes;

        int[] values = {};
        Label defect = Label.NONE;
    }

    /**
     * Creates an empty history.
     *
     * @param hash returns a hash of a key that clients cannot predict
     */
    RenderHistory(SteadyClock clock, ToLongFunction<String> hash) {
        this.clock = clock;
        this.hash = hash;
    }

    /** Returns the last render that visitors got, or null if none is remembered. */
    @Nullable Render reference(String key) {
        return stored(key) instanceof Reference reference ? reference.render : null;
    }

    /** Returns whether one of the site's ordinary readers has got a URL's {@link #reference}. */
    boolean hasReader(String key) {
        return stored(key) instanceof Reference reference && reference.isFromReader;
    }

    /** Returns a page of the site that both a reader and the node have got, or null. */
    Render.@Nullable Page layout(String site) {
        return stored(LAYOUT + site) instanceof Render.Page page ? page : null;
    }

    /** Records the page that {@link #layout} returns, unless the site is under suspicion. */
    synchronized void setLayout(String site, Render page) {
        if (!Reason.UNCONFIRMED.equals(stored(LAYOUT + site))) {
            references.put(
                    hash.applyAsLong(LAYOUT + site), page, clock.nanoTime() + KEPT.toNanos());
        }
    }

    /**
     * Records that the node got a different page than a reader did. The site then has no layout for
     * a day, because a scanner that gets a bot filter's page could otherwise pass it off as one.
     */
    synchronized void suspect(String site) {
        long expiryNanos = clock.nanoTime() + Duration.ofDays(1).toNanos();
        references.put(hash.applyAsLong(LAYOUT + site), Reason.UNCONFIRMED, expiryNanos);
    }

    private @Nullable Object stored(String key) {
        return references.get(hash.applyAsLong(key), clock.nanoTime());
    }

    /** Returns whether the latest render of a URL was defective or differed from the one before. */
    synchronized boolean isInDoubt(String key) {
        return doubts.get(key) != null;
    }

    /** Returns the defect of a URL's latest render, or {@link Label#NONE}. */
    synchronized Label defect(String key) {
        Doubt doubt = doubts.get(key);
        return doubt == null ? Label.NONE : doubt.defect;
    }

    /** Records the response to a visitor's request, and whether that was an ordinary reader. */
    synchronized void visitorGot(String key, Sample sample, boolean isReader) {
        Doubt doubt = doubtAbout(key);
        if (doubt.nodeVariant != null && doubt.last != null) {
            boolean isConfirmed = doubt.last.matches(sample.render);
            doubt.disagreements = isConfirmed ? 0 : doubt.disagreements + 1;
            if (isConfirmed) {
                // Visitors of other variants may replace the URL's reference before the next try.
                setReference(doubt.nodeVariant, new Reference(sample.render, isReader));
            }
        }
        doubt.nodeVariant = null;
        add(key, doubt, sample);
        if (sample.defect.defect() != Reason.INCOMPLETE) {
            setReference(key, new Reference(sample.render, isReader));
        }
    }

    /** Records that the answer to the node's own request may be stored. */
    synchronized void accept(String key, Render render) {
        doubts.remove(key);
        setReference(key, new Reference(render, hasReader(key)));
    }

    /**
     * Records that the answer to the node's own request is not stored, and returns why.
     *
     * @param variant the key under which to remember a visitor's response that confirms the answer
     */
    synchronized Label reject(String key, String variant, Sample sample) {
        Doubt doubt = doubtAbout(key);
        boolean isConclusive = doubt.disagreements++ >= CONCLUSIVE;
        doubt.nodeVariant = variant;
        add(key, doubt, sample);
        if (!doubt.defect.equals(Label.NONE)) {
            return doubt.defect;
        }
        return Label.of(isConclusive ? Reason.UNLIKE_VISITORS : Reason.UNCONFIRMED);
    }

    private Doubt doubtAbout(String key) {
        Doubt doubt = doubts.get(key);
        if (doubt == null) {
            doubt = new Doubt();
            doubt.last = reference(key);
        }
        return doubt;
    }

    private void add(String key, Doubt doubt, Sample sample) {
        boolean hasChanged =
                doubt.last != null
                        && sample.render instanceof Render.Page page
                        && page.hasOtherValuesThan(doubt.last);
        doubt.changes = hasChanged ? Math.min(doubt.changes + 1, CONCLUSIVE) : 0;
        doubt.disagreements = Math.min(doubt.disagreements, CONCLUSIVE);
        doubt.defect =
                doubt.changes == CONCLUSIVE && sample.defect.equals(Label.NONE)
                        ? Label.ofRandomValue(sample.values.textBeforeNewValue(doubt.values))
                        : sample.defect;
        doubt.values = hasChanged ? sample.values.hashes() : new int[0];
        doubt.last = sample.render;
        if (hasChanged || doubt.disagreements > 0 || !doubt.defect.equals(Label.NONE)) {
            doubts.put(
                    key, doubt, DOUBT_BYTES + key.length() + Integer.BYTES * doubt.values.length);
        } else {
            doubts.remove(key);
        }
    }

    private void setReference(String key, Reference reference) {
        references.put(hash.applyAsLong(key), reference, clock.nanoTime() + KEPT.toNanos());
    }
}
