package io.neurocache.edge.cache.audit;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Describes the page that the origin currently sends to an anonymous client. A baseline is built
 * from several responses to the same request, so any part in which they differ must be volatile,
 * like a timestamp or a nonce.
 */
final class Baseline {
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

    private int samples = 1;
    private long sampledNanos;

    Baseline(Words first, long requestedNanos) {
        this.first = first;
        this.createdNanos = requestedNanos;
        this.sampledNanos = requestedNanos;
    }

    /**
     * Adds another response to the same request, and marks the parts in which it differs as
     * volatile.
     */
    void add(Words sample, long requestedNanos) {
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
            } else if (elastic.get(change.start(), change.end() + 1).isEmpty()
                    || stableWords(change).count() > MAX_COINCIDENT_WORDS) {
                stableWords(change).forEach(at -> found.add(removal(at)));
                for (int at = change.otherStart(); at < change.otherEnd(); at++) {
                    found.add(insertion(change.start(), response.at(at)));
                }
            }
        }
        return new Deviations(found.build());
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

    boolean hasVolatileParts() {
        return !volatileWords.isEmpty() || !elastic.isEmpty();
    }

    Words first() {
        return first;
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
