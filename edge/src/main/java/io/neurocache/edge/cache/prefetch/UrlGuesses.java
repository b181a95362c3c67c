package io.neurocache.edge.cache.prefetch;

import io.neurocache.base.LruTable;
import io.neurocache.edge.http.address.OriginAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the URLs that {@link ReadAhead} has guessed, and decides from their results how far
 * each client's sequences may be read ahead.
 *
 * <p>This class is thread-safe. Its lock is held only for a few table lookups.
 */
final class UrlGuesses {
    private static final int MIN_WINDOW = 4;
    private static final int MAX_WINDOW = 16;

    /**
     * The window grows by one URL for this many used guesses. It grows slowly because the guesses
     * in it are wasted when the sequence ends.
     */
    private static final int STREAK_PER_URL = 12;

    /**
     * The number of a client's requests that pay for one unused guess. Credit is counted in
     * requests.
     */
    private static final int GUESS_PRICE = 8;

    private static final int INITIAL_CREDIT = MAX_WINDOW * GUESS_PRICE;
    private static final int MAX_CREDIT = 2 * INITIAL_CREDIT;
    private static final int PAUSE_FACTOR = 8;
    private static final int MAX_PAUSE_REQUESTS = 64;
    private static final int MAX_RUNNING_PER_ORIGIN = 32;

    /** How long a client or a sequence is remembered after its last request. */
    private static final long IDLE_MILLIS = 60_000;

    /** How long the guess of a URL keeps the node from guessing it again. */
    private static final long REPEAT_MILLIS = 30_000;

    /** An upper bound for the heap size of a table's value, without its walk. */
    private static final int VALUE_BYTES = 128;

    private final LongSupplier millis;
    private final long maxWindowBytes;
    private final LruTable<Client> clients = new LruTable<>(1 << 20);
    private final LruTable<Sequence> sequences = new LruTable<>(4 << 20);
    private final LruTable<Guess> guesses = new LruTable<>(2 << 20);
    private final Map<List<OriginAddress>, Integer> running = new HashMap<>();

    /** A client's requests for URLs of one shape. */
    record Reader(String client, String shape, List<OriginAddress> origins) {
        private String key() {
            return client + ' ' + shape;
        }
    }

    /** A reader's walk, and the number of URLs by which it may be continued. */
    record Window(Walk walk, int size) {}

    /** The progress of a guess. */
    enum State {
        NONE,
        RUNNING,
        STORED,
        FAILED
    }

    /** The fetch of one guessed URL. */
    static final class Guess {
        private final Client payer;
        private final long startMillis;
        private State state = State.RUNNING;
        private boolean isRequested;

        private Guess(Client payer, long startMillis) {
            this.payer = payer;
            this.startMillis = startMillis;
        }
    }

    /** The credit that all sequences of one address share. */
    private static final class Client {
        int credit = INITIAL_CREDIT;
        long seenMillis;

        void earn(int amount) {
            credit = Math.min(MAX_CREDIT, credit + amount);
        }
    }

    /** The state of one {@link Reader}. */
    private static final class Sequence {
        Walk walk = Walk.EMPTY;
        long seenMillis;
        long bodyBytes = 1;

        /** The number of requests that were guessed. Any other request reduces it by a quarter. */
        long streak;

        /** The length of the last pause in requests, or 0 if a guess has succeeded since. */
        int pause;

        int pauseLeft;

        /**
         * Pauses because the client wanted a URL that the node could not get in advance, as in a
         * live stream.
         */
        void backOff() {
            if (pauseLeft == 0) {
                pause = Math.clamp((long) pause * PAUSE_FACTOR, 2, MAX_PAUSE_REQUESTS);
                pauseLeft = pause;
            }
        }
    }

    /**
     * Creates an empty table that lets a sequence be read ahead by about {@code maxWindowBytes}.
     */
    UrlGuesses(LongSupplier millis, long maxWindowBytes) {
        this.millis = millis;
        this.maxWindowBytes = maxWindowBytes;
    }

    /** Records a request for a cache key whose URL has the given numbers. */
    synchronized Window requested(Reader reader, String key, long[] point) {
        long now = millis.getAsLong();
        Sequence sequence = sequences.get(reader.key());
        if (sequence == null || now - sequence.seenMillis > IDLE_MILLIS) {
            sequence = new Sequence();
        }
        sequence.seenMillis = now;
        if (sequence.walk.endsAt(point)) {
            return new Window(sequence.walk, 0);
        }
        sequence.walk = sequence.walk.then(point);
        sequences.put(reader.key(), sequence, VALUE_BYTES + sequence.walk.bytes());
        client(reader).earn(1);
        return new Window(sequence.walk, windowSize(sequence, use(key)));
    }

    private Client client(Reader reader) {
        long now = millis.getAsLong();
        Client client = clients.get(reader.client());
        if (client == null || now - client.seenMillis > IDLE_MILLIS) {
            client = new Client();
            clients.put(reader.client(), client, VALUE_BYTES);
        }
        client.seenMillis = now;
        return client;
    }

    /** Marks the guess of a key as requested, and returns its state. */
    private State use(String key) {
        Guess guess = guesses.get(key);
        if (guess == null) {
            return State.NONE;
        }
        guess.isRequested = true;
        if (guess.state != State.STORED) {
            return state(key);
        }
        refund(key, guess);
        return State.STORED;
    }

    private void refund(String key, Guess guess) {
        guesses.remove(key);
        guess.payer.earn(GUESS_PRICE);
    }

    private int windowSize(Sequence sequence, State requested) {
        if (requested == State.FAILED) {
            sequence.backOff();
        }
        if (sequence.pauseLeft > 0) {
            sequence.pauseLeft--;
            return 0;
        }
        sequence.streak += requested == State.NONE ? -sequence.streak / 4 : 1;
        if (sequence.streak == 0 || sequence.pause > 0) {
            return 1;
        }
        int size = Math.clamp(sequence.streak / STREAK_PER_URL, MIN_WINDOW, MAX_WINDOW);
        return Math.clamp(maxWindowBytes / sequence.bodyBytes, 1, size);
    }

    /** Returns the state of any client's recent guess of a key. */
    synchronized State state(String key) {
        Guess guess = guesses.get(key);
        return guess == null || millis.getAsLong() - guess.startMillis > REPEAT_MILLIS
                ? State.NONE
                : guess.state;
    }

    /**
     * Starts a guess, which must be passed to {@link #ended}. Returns null if a limit prevents it.
     */
    synchronized @Nullable Guess tryStart(Reader reader, String key) {
        Client client = client(reader);
        if (client.credit < GUESS_PRICE
                || state(key) != State.NONE
                || running.getOrDefault(reader.origins(), 0) >= MAX_RUNNING_PER_ORIGIN) {
            return null;
        }
        client.credit -= GUESS_PRICE;
        running.merge(reader.origins(), 1, Integer::sum);
        var guess = new Guess(client, millis.getAsLong());
        guesses.put(key, guess, VALUE_BYTES);
        return guess;
    }

    /**
     * Records the result of a guess.
     *
     * @param storedBytes the number of body bytes that were fetched, or -1 if nothing usable was
     *     stored
     */
    synchronized void ended(Reader reader, String key, Guess guess, long storedBytes) {
        running.computeIfPresent(reader.origins(), (_, count) -> count == 1 ? null : count - 1);
        Sequence sequence =
                Objects.requireNonNullElseGet(sequences.get(reader.key()), Sequence::new);
        if (storedBytes < 0) {
            guess.state = State.FAILED;
            if (guess.isRequested) {
                sequence.backOff();
            }
            return;
        }
        guess.state = State.STORED;
        sequence.pause = 0;
        sequence.bodyBytes = Math.max(1, storedBytes);
        if (guess.isRequested) {
            refund(key, guess);
        }
    }
}
