package io.neurocache.base;

/** Formats counts for messages. */
public final class Plural {
    private Plural() {}

    /**
     * Returns a count followed by a noun in the matching form, such as "1 object" or "2 objects".
     *
     * @param noun a singular noun whose plural is formed by adding "s"
     */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
