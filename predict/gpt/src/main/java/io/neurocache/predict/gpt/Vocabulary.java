package io.neurocache.predict.gpt;

import io.neurocache.base.Check;
import io.neurocache.predict.nextkey.ResourceKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps keys to the slots of a model, and requests to the rows that are summed for them.
 *
 * <p>The vocabulary is open: a key without a slot shares a bucket with others, but still has the
 * rows of its path. It is stored in the same file as its model, so that the meaning of a slot is
 * never ambiguous. Immutable, so safe from any thread.
 */
public final class Vocabulary {
    /** Maximum length of a key with a slot. */
    public static final int MAX_KEY_CHARS = 2_048;

    private final GptShape shape;
    private final long seed;
    private final List<Slot> slots;
    private final Map<String, Integer> slotOfKey;

    /**
     * A slot with its key.
     *
     * @param key the key
     * @param generation number of earlier keys of this slot
     */
    public record Slot(String key, int generation) {
        /** Validates the ranges. */
        public Slot {
            Check.argument(key.length() <= MAX_KEY_CHARS, "key too long", key.length());
            Check.argument(generation >= 0, "negative generation", generation);
        }
    }

    /**
     * Creates a vocabulary.
     *
     * @param seed of the hashes of keys and paths
     * @param slots with distinct keys, at most as many as the shape has; the rest stay empty
     */
    public Vocabulary(GptShape shape, long seed, List<Slot> slots) {
        Check.argument(slots.size() <= shape.slots(), "more keys than slots", slots.size());
        this.shape = shape;
        this.seed = seed;
        this.slots = List.copyOf(slots);
        this.slotOfKey = HashMap.newHashMap(slots.size());
        for (int slot = 0; slot < slots.size(); slot++) {
            Integer other = slotOfKey.put(slots.get(slot).key(), slot);
            Check.argument(other == null, "two slots with the same key", slot);
        }
    }

    /**
     * Returns the vocabulary for further training of a model. Keys that are still hot keep their
     * slots; other slots go to new keys, in the next generation. New and empty slots are filled
     * first.
     *
     * @param hottest at most {@code slotCount} keys; if fewer, some keys that are not hot stay
     * @param slotCount the new number of slots, at least the current one
     */
    public Vocabulary refreshed(List<String> hottest, int slotCount) {
        Check.argument(slotCount >= shape.slots(), "slots cannot be removed", slotCount);
        Check.argument(hottest.size() <= slotCount, "more keys than slots", hottest.size());
        List<String> newcomers = new ArrayList<>();
        Map<String, Boolean> hot = new HashMap<>();
        for (String key : hottest) {
            if (hot.put(key, true) == null && !slotOfKey.containsKey(key)) {
                newcomers.add(key);
            }
        }
        List<Slot> refreshed = new ArrayList<>(slots);
        int next = 0;
        while (next < newcomers.size() && refreshed.size() < slotCount) {
            refreshed.add(new Slot(newcomers.get(next++), 0));
        }
        for (int slot = 0; slot < slots.size() && next < newcomers.size(); slot++) {
            Slot old = refreshed.get(slot);
            if (!hot.containsKey(old.key())) {
                refreshed.set(slot, new Slot(newcomers.get(next++), old.generation() + 1));
            }
        }
        return new Vocabulary(shape.withSlots(slotCount), seed, refreshed);
    }

    /** Returns the dimensions of the model. */
    public GptShape shape() {
        return shape;
    }

    /** Returns the seed of the hashes. */
    public long seed() {
        return seed;
    }

    /** Returns the filled slots. */
    public List<Slot> slots() {
        return slots;
    }

    /** Returns the outcome for a key: its slot, or the last one for "a key without a slot". */
    public int outcome(String key) {
        return slotOfKey.getOrDefault(key, shape.slots());
    }

    /**
     * Finds the rows to sum for a request.
     *
     * @param gapSeconds seconds since the client's last request, or -1 for the first of a session
     * @param to receives {@link GptShape#ROWS_PER_TOKEN} row numbers
     */
    public void rows(String key, ResourceKind resourceKind, long gapSeconds, long[] to, int first) {
        int own = slotOfKey.getOrDefault(key, -1);
        to[first] = own >= 0 ? own : shape.slots() + bucket(KeyPath.hash(key, seed));
        paths(key, to, first + 1);
        int gap = gapClass(gapSeconds);
        to[first + 4] =
                shape.slots()
                        + shape.buckets()
                        + shape.features()
                        + (long) number(resourceKind) * GptShape.GAPS
                        + gap;
    }

    private void paths(String key, long[] to, int first) {
        long base = (long) shape.slots() + shape.buckets();
        to[first] = base + Math.floorMod(KeyPath.directory(key, seed), shape.features());
        to[first + 1] = base + Math.floorMod(KeyPath.top(key, seed), shape.features());
        to[first + 2] = base + Math.floorMod(KeyPath.pattern(key, seed), shape.features());
    }

    private int bucket(long hash) {
        return Math.floorMod(hash, shape.buckets());
    }

    /** Returns the rows summed for the output of each slot: its own and those of its path. */
    public long[][] rowsOfSlots() {
        long[][] rows = new long[shape.slots()][GptShape.ROWS_PER_TOKEN - 1];
        for (int slot = 0; slot < rows.length; slot++) {
            rows[slot][0] = slot;
            paths(slot < slots.size() ? slots.get(slot).key() : "", rows[slot], 1);
        }
        return rows;
    }

    /** These numbers are part of trained models and must never change. */
    private static int number(ResourceKind resourceKind) {
        return switch (resourceKind) {
            case PAGE -> 0;
            case RESOURCE -> 1;
            case OTHER -> 2;
        };
    }

    private static int gapClass(long seconds) {
        if (seconds < 0) {
            return 0;
        }
        return seconds == 0
                ? 1
                : seconds == 1
                        ? 2
                        : seconds <= 3
                                ? 3
                                : seconds <= 10 ? 4 : seconds <= 60 ? 5 : seconds <= 300 ? 6 : 7;
    }
}
