package io.neurocache.edge.cache.inspection;

import io.neurocache.base.LruTable;
import io.neurocache.edge.cache.fill.HintTable;
import io.neurocache.edge.cache.inspection.Render.Exact;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.http.rules.Witness;
import io.neurocache.edge.model.environment.SteadyClock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what visitors have got for each variant of a URL, and what went wrong with its latest
 * renders.
 *
 * <p>One difference between two renders proves nothing, because the page may have been edited in
 * between. The node's answer is then merely {@linkplain Reason#UNCONFIRMED unconfirmed}, and the
 * next visitor's response decides:
 *
 * <pre>
 * The visitor gets           Verdict
 * -------------------------  ---------------------------------------------------------
 * the node's answer          The page has changed, and is stored on the next request.
 * what the last visitor got  The node gets a page of its own.
 * a third page               The page differs in every render, unless time has passed.
 * </pre>
 *
 * <p>Anything may be forgotten at any time. That costs a miss, but never lets a page be stored
 * without a comparison.
 */
final class RenderHistory {
    private static final Duration KEPT = Duration.ofDays(30);

    /**
     * How many readers in a row must get the node's answer once it has had a page of its own.
     * Otherwise, the first visitor who is treated like the node would confirm that page for all,
     * either at once or after the next edit.
     */
    private static final int UNANIMOUS = 8;

    /** After this long, a third version of a page may just be its second edit. */
    private static final Duration SHORTLY = Duration.ofMinutes(10);

    private static final int MAX_DOUBT_BYTES = 6 << 20;
    private static final int DOUBT_BYTES = 1 << 10;

    private final SteadyClock clock;
    private final ToLongFunction<String> hash;

    /**
     * The last render that visitors got. The node sends its own request for every URL that its
     * hints remember, so this table is as large as theirs.
     */
    private final HintTable references = new HintTable();

    /** The Vary header of each URL, and the last stored render of each page that is kept warm. */
    private final HintTable notes = new HintTable();

    /** The variants whose latest renders were defective or differed. Guarded by this. */
    private final LruTable<Doubt> doubts = new LruTable<>(MAX_DOUBT_BYTES);

    /** Guarded by this. */
    private final LruTable<Boolean> rejectedUrls = new LruTable<>(1 << 20);

    /**
     * What was found in the body of one response.
     *
     * @param text the text of a page that needs proof, or null
     * @param defect what is wrong with this render regardless of any other, or {@link Label#NONE}
     */
    record Sample(Render render, @Nullable PageText text, Label defect) {}

    /**
     * A render that a visitor got.
     *
     * @param witness the closest visitor who got it. Every visitor counts as a reader if the
     *     response needs no proof.
     */
    record Reference(Render render, Witness witness) {}

    /** The recent history of a variant that cannot be stored at the moment. */
    private static final class Doubt {
        /** The node's answer, until a visitor's response has been compared with it. */
        @Nullable Sample answer;

        long answeredNanos;
        Label verdict = Label.NONE;

        /** The node's latest answer if readers did not get that or an earlier one, or null. */
        @Nullable Render refuted;

        /** What the readers got instead. It needs no further proof if the node gets it too. */
        @Nullable Render ofReaders;

        /** How many readers in a row have got that answer since. */
        int agreements;

        /** Updates what readers have shown, once the verdict includes the given render. */
        void readerGot(Render render) {
            if (answer != null
                    && answer.render instanceof Exact
                    && verdict.defect() == Reason.UNLIKE_VISITORS) {
                refuted = answer.render;
                ofReaders = render.matches(refuted) ? ofReaders : render;
            }
            agreements = render.matches(refuted) ? agreements + 1 : 0;
            if (agreements == UNANIMOUS) {
                refuted = null;
            }
        }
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

    /** Returns the last render that a visitor got, or null if none is remembered. */
    @Nullable Render lastRender(String key) {
        Reference last = reference(key);
        return last == null ? null : last.render;
    }

    @Nullable Reference reference(String key) {
        return references.get(hash.applyAsLong(key), clock.nanoTime()) instanceof Reference last
                ? last
                : null;
    }

    private void setReference(String key, Render render, Witness witness) {
        Reference last = reference(key);
        Witness closest =
                last != null && render.matches(last.render)
                        ? witness.orCloser(last.witness)
                        : witness;
        references.put(hash.applyAsLong(key), new Reference(render, closest), expiry());
    }

    /** Returns the last stored render of a page that is kept warm, even after a purge. */
    @Nullable Exact warmCopy(String key) {
        return notes.get(hash.applyAsLong("warm " + key), clock.nanoTime()) instanceof Exact copy
                ? copy
                : null;
    }

    void setWarmCopy(String key, Exact copy) {
        notes.put(hash.applyAsLong("warm " + key), copy, expiry());
    }

    private long expiry() {
        return clock.nanoTime() + KEPT.toNanos();
    }

    /** Returns the names in the Vary header that a visitor last got for a URL. */
    List<String> varied(String url) {
        return notes.get(hash.applyAsLong(url), clock.nanoTime()) instanceof String names
                ? Tokens.list(names)
                : List.of();
    }

    void setVaried(String url, Collection<String> names) {
        if (!names.isEmpty() || !varied(url).isEmpty()) {
            // Many URLs have the same names.
            notes.put(hash.applyAsLong(url), String.join(",", names).intern(), expiry());
        }
    }

    /** Returns whether the node's latest answer for any variant of a URL was rejected. */
    synchronized boolean isInDoubt(String url) {
        return rejectedUrls.get(url) != null;
    }

    /** Records the label of the node's latest answer for a URL. */
    synchronized void answered(String url, Label label) {
        if (label.defect() == null) {
            rejectedUrls.remove(url);
        } else {
            rejectedUrls.put(url, true, 0);
        }
    }

    /** Returns why a variant's latest renders are not stored, or {@link Label#NONE}. */
    synchronized Label verdict(String key) {
        Doubt doubt = doubts.get(key);
        return doubt == null ? Label.NONE : doubt.verdict;
    }

    /** Returns whether no visitor's response has been compared with a rejected answer yet. */
    synchronized boolean awaitsVisitor(String key) {
        Doubt doubt = doubts.get(key);
        return doubt != null && doubt.answer != null;
    }

    /** Returns whether an answer may be a page of the node's own, as an earlier one was. */
    synchronized boolean isRefuted(String key, Render render) {
        Doubt doubt = doubts.get(key);
        return doubt != null && doubt.refuted != null && !render.matches(doubt.ofReaders);
    }

    /** Returns whether the node has rejected its answer only because no visitor has got it yet. */
    synchronized boolean isUnconfirmed(String key) {
        Doubt doubt = doubts.get(key);
        return doubt != null && doubt.answer != null && doubt.verdict.equals(Label.NONE);
    }

    /**
     * Returns whether a render that may differ for a harmless reason does differ from the node's
     * answer that is in doubt. It then refutes nothing, but does end a run of agreeing readers.
     */
    synchronized boolean setsAside(String key, Render render) {
        Doubt doubt = doubts.get(key);
        if (doubt == null) {
            return false;
        }
        Render answer = doubt.answer == null ? doubt.refuted : doubt.answer.render;
        boolean differs = answer != null && !render.matches(answer);
        if (differs) {
            doubt.agreements = 0;
        }
        return differs;
    }

    /** Returns whether the node's last rejected answer arrived after the given monotonic time. */
    synchronized boolean isAnsweredAfter(String key, long nanos) {
        Doubt doubt = doubts.get(key);
        return doubt != null && doubt.answer != null && doubt.answeredNanos - nanos > 0;
    }

    /** Records the response to a visitor's request. */
    void visitorGot(String key, Witness witness, Sample sample) {
        // Finding the differences takes a while, so it is done without the lock.
        Sample answer = pendingAnswer(key);
        Difference difference =
                answer != null
                                && answer.text != null
                                && sample.text != null
                                && !answer.render.matches(sample.render)
                        ? Differences.between(answer.text, sample.text)
                        : Difference.UNKNOWN;
        record(key, witness, sample, difference);
    }

    private synchronized @Nullable Sample pendingAnswer(String key) {
        Doubt doubt = doubts.get(key);
        return doubt == null ? null : doubt.answer;
    }

    private synchronized void record(
            String key, Witness witness, Sample sample, Difference difference) {
        Doubt doubt = doubtAbout(key);
        if (sample.defect.equals(Label.NONE)) {
            Render before = lastRender(key);
            setReference(key, sample.render, witness);
            if (doubt.answer != null) {
                doubt.verdict =
                        compare(doubt, doubt.answer.render, sample, before).with(difference);
            } else if (!stillHolds(doubt.verdict, sample.render, before)) {
                doubt.verdict = Label.NONE;
            }
            if (witness != Witness.OTHER) {
                doubt.readerGot(sample.render);
            }
        } else {
            doubt.verdict = sample.defect;
        }
        doubt.answer = null;
        save(key, doubt);
    }

    private Label compare(Doubt doubt, Render answer, Sample sample, @Nullable Render before) {
        if (answer.matches(sample.render) || before == null) {
            return Label.NONE;
        }
        if (sample.render.matches(before) || answer.matches(before)) {
            return Label.of(Reason.UNLIKE_VISITORS);
        }
        if (clock.nanoTime() - doubt.answeredNanos > SHORTLY.toNanos()) {
            return Label.NONE;
        }
        return Label.of(sample.text == null ? Reason.UNLIKE_VISITORS : Reason.RANDOM_VALUE);
    }

    /**
     * Returns whether two visitors' responses, the later of which has no defect, confirm a verdict.
     */
    private static boolean stillHolds(Label verdict, Render render, @Nullable Render before) {
        return switch (verdict.defect()) {
            case RANDOM_VALUE -> !render.matches(before);
            case SET_COOKIE -> render instanceof Exact exact && exact.sharesCookieWith(before);
            case UNLIKE_VISITORS -> true;
            case null, default -> false;
        };
    }

    /** Records that the answer to the node's own request may be stored. */
    synchronized void accept(String key, Witness witness, Render render) {
        Doubt doubt = doubtAbout(key);
        doubt.answer = null;
        doubt.verdict = Label.NONE;
        if (witness != Witness.OTHER) {
            doubt.refuted = null;
        }
        save(key, doubt);
        setReference(key, render, witness);
    }

    /** Records that the answer to the node's own request is not stored, and returns why. */
    synchronized Label reject(String key, Sample sample) {
        Doubt doubt = doubtAbout(key);
        if (!sample.defect.equals(Label.NONE)) {
            doubt.verdict = sample.defect;
            doubt.answer = null;
            save(key, doubt);
            return sample.defect;
        }
        if (doubt.refuted != null && sample.render instanceof Exact) {
            doubt.refuted = sample.render;
            doubt.verdict = Label.of(Reason.UNLIKE_VISITORS).with(doubt.verdict.difference());
        }
        doubt.answer = sample;
        doubt.answeredNanos = clock.nanoTime();
        save(key, doubt);
        Reason known = doubt.verdict.defect();
        return known == Reason.RANDOM_VALUE || known == Reason.UNLIKE_VISITORS
                ? doubt.verdict
                : Label.of(Reason.UNCONFIRMED);
    }

    private Doubt doubtAbout(String key) {
        Doubt doubt = doubts.get(key);
        return doubt == null ? new Doubt() : doubt;
    }

    private void save(String key, Doubt doubt) {
        if (doubt.answer == null && doubt.verdict.equals(Label.NONE) && doubt.refuted == null) {
            doubts.remove(key);
        } else {
            PageText text = doubt.answer == null ? null : doubt.answer.text;
            doubts.put(key, doubt, DOUBT_BYTES + (text == null ? 0 : text.length()));
        }
    }

    /** Drops all verdicts, because a change of the configuration may have removed their cause. */
    synchronized void dropVerdicts() {
        doubts.values().forEach(doubt -> doubt.verdict = Label.NONE);
    }
}
