package io.neurocache.edge.cache.audit;

import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Describes the page that the origin currently sends in response to one request. A baseline is
 * built from several responses to the same request, so any part in which they differ must be
 * volatile, like a timestamp or a nonce.
 */
final class Baseline {
    /** The time after which a timestamp that shows seconds is certain to have changed. */
    static final long SETTLING_NANOS = Duration.ofMillis(1_100).toNanos();

    /**
     * The maximum number of stable words that a difference may span and still count as part of an
     * adjacent variable-length passage. Random passages often begin or end with the same words by
     * chance.
     */
    private static final int MAX_COINCIDENT_WORDS = 8;

    private final Words first;
    private final long createdNanos;

    /** The positions of the volatile words in the first response. */
    private final BitSet volatileWords = new BitSet();

    /** The positions at which the number of words varies, as it does in a random quotation. */
    private final BitSet elastic = new BitSet();

    private Words latest;
    private int samples = 1;
    private long sampledNanos;

    Baseline(Words first, long requestedNanos) {
        this.first = first;
        this.latest = first;
        this.createdNanos = requestedNanos;
        this.sampledNanos = requestedNanos;
    }

    /**
     * Adds another response to the same request, and marks the parts in which it differs as
     * volatile.
     */
    void add(Words sample, long requestedNanos) {
        latest = sample;
        samples++;
        sampledNanos = requestedNanos;
        for (Words.Change change : first.changesTo(sample)) {
            for (int at = change.start(); at < change.end(); at++) {
                if (!change.keepsLength()
                        || first.at(at) != sample.at(change.otherStart() + at - change.start())) {
                    volatileWords.set(at);
                }
            }
            if (!change.keepsLength()) {
                elastic.set(change.start(), change.end() + 1);
            }
        }
    }

    /**
     * Returns the words that a response adds to or removes from the stable parts of this baseline.
     */
    Deviations deviationsOf(Words response) {
        return deviationsOf(response, 0);
    }

    /**
     * Works like {@link #deviationsOf(Words)}, but ignores a few words next to a variable-length
     * passage. Use this method if no further samples will show whether those words are really
     * stable.
     */
    Deviations clearDeviationsOf(Words response) {
        return deviationsOf(response, MAX_COINCIDENT_WORDS);
    }

    private Deviations deviationsOf(Words response, int toleratedWords) {
        LongStream.Builder found = LongStream.builder();
        for (Words.Change change : first.changesTo(response)) {
            if (change.keepsLength()) {
                stableWords(change)
                        .forEach(at -> {
                            int word = response.at(change.otherStart() + at - change.start());
                            if (word != first.at(at)) {
                                found.add(removal(at)).add(insertion(at, word));
                            }
                        });
                continue;
            }
            int[] missing = missingWords(change, response);
            if (elastic.get(change.start(), change.end() + 1).isEmpty()
                    || missing.length > toleratedWords) {
                Arrays.stream(missing).forEach(at -> found.add(removal(at)));
                for (int at = change.otherStart(); at < change.otherEnd(); at++) {
                    found.add(insertion(change.start(), response.at(at)));
                }
            }
        }
        return new Deviations(found.build());
    }

    /** Returns the positions of the stable words that a change has removed. */
    private int[] missingWords(Words.Change change, Words response) {
        int[] replacement =
                IntStream.range(change.otherStart(), change.otherEnd())
                        .map(response::at)
                        .sorted()
                        .toArray();
        return stableWords(change)
                .filter(at -> Arrays.binarySearch(replacement, first.at(at)) < 0)
                .toArray();
    }

    private IntStream stableWords(Words.Change change) {
        return IntStream.range(change.start(), change.end()).filter(at -> !volatileWords.get(at));
    }

    private static long removal(int position) {
        return -1L - position;
    }

    private static long insertion(int position, int word) {
        return ((long) position << Integer.SIZE) | Integer.toUnsignedLong(word);
    }

    /** Returns whether a response has the same stable words as this baseline. */
    boolean matches(Words response) {
        return deviationsOf(response).isEmpty();
    }

    /** Returns whether the samples are far enough apart to have revealed a timestamp. */
    boolean isSettled() {
        return sampledNanos - createdNanos >= SETTLING_NANOS;
    }

    Words first() {
        return first;
    }

    Words latest() {
        return latest;
    }

    /** Returns the approximate heap usage in bytes. */
    int bytes() {
        return first.bytes() + latest.bytes();
    }

    int samples() {
        return samples;
    }

    long createdNanos() {
        return createdNanos;
    }

    /** Returns when the latest sample was requested. */
    long sampledNanos() {
        return sampledNanos;
    }

    /**
     * An immutable set of insertions and removals. Two sets can be combined only if they come from
     * the same baseline.
     */
    static final class Deviations {
        private final long[] sorted;

        private Deviations(LongStream values) {
            sorted = values.sorted().toArray();
        }

        boolean isEmpty() {
            return sorted.length == 0;
        }

        Deviations minus(Deviations other) {
            return new Deviations(
                    Arrays.stream(sorted)
                            .filter(each -> Arrays.binarySearch(other.sorted, each) < 0));
        }

        Deviations sharedWith(Deviations other) {
            return minus(minus(other));
        }
    }
}
