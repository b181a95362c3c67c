package io.neurocache.edge.http.glob;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The nondeterministic finite automaton (NFA) behind a {@link Glob}. Its active states are kept in
 * a bit set, where state {@code i} means that all pattern elements before {@code i} have matched.
 * Alternatives such as {@code {a,b}} are laid out one after another in the bit set. Each
 * alternative ends in a final state that consumes no input, so no transition can spill into the
 * next alternative. Where possible, an alternative is kept within one 64-bit word, so that the
 * words can be matched separately and without allocating.
 *
 * <p>Reading a character {@code c} changes the active set {@code D} to
 *
 * <pre>  close(((D &amp; advance[c]) &lt;&lt; 1) | (D &amp; stay[c]))</pre>
 *
 * where {@code close} adds the states that can be reached without consuming input. These are the
 * states after a star and after {@code **}{@code /}, both of which can match the empty string. The
 * {@code **}{@code /} element uses three states: a skip state that either enters or bypasses the
 * element, a loop, and a slash. This ensures that once a segment has started, only a slash can end
 * it.
 */
final class GlobAutomaton {
    /**
     * The maximum number of states. This limit bounds the work per character and the size of the
     * tables.
     */
    static final int MAX_STATES = 2048;

    /**
     * The number of characters with precomputed transitions. These include every character that a
     * header can contain. Transitions for other characters may have to be computed state by state.
     */
    private static final int TABLE_CHARS = 256;

    private static final int SKIP_STATES = 3;

    /**
     * The table index shared by all characters above U+00FF, provided that the pattern does not
     * mention any of them.
     */
    private static final int OTHER = TABLE_CHARS;

    /** The characters that environments such as PHP and CGI convert to underscores in names. */
    private static final String LIKE_UNDERSCORE = "_-.+[ ";

    /** Specifies which differences between the input and the pattern are ignored. */
    enum MatchMode {
        /** Requires an exact match. */
        EXACT,
        /** Ignores case. */
        TEXT,
        /** Ignores case and a missing trailing slash. */
        PATH,
        /**
         * Ignores case, and also accepts input that ends just before one of the slashes in the
         * pattern.
         */
        FOLDER,
        /** Ignores case, and treats all characters that servers convert to underscores as equal. */
        NAME
    }

    private final MatchMode mode;
    private final boolean isLatin1;
    private final GlobElement[] elementAt;
    private final int words;

    /** Whether each word can be matched separately, using only a local variable for its states. */
    private final boolean hasSeparateWords;

    private final long[] initial;
    private final long[] accepting;
    private final long[] skips;
    private final long[] loops;
    private final long[][] advance = new long[OTHER + 1][];
    private final long[][] stay = new long[OTHER + 1][];

    GlobAutomaton(List<List<GlobElement>> alternatives, MatchMode mode) {
        this.mode = mode;
        this.isLatin1 = alternatives.stream().flatMap(List::stream).allMatch(each -> each.isLatin1);
        int states = countStates(alternatives);
        // Transitions outside Latin-1 are too expensive to compute again for every word.
        hasSeparateWords =
                states <= Long.SIZE
                        || (isLatin1
                                && alternatives.stream()
                                        .allMatch(each -> states(each) <= Long.SIZE));
        int paddedStates = 0;
        for (List<GlobElement> alternative : alternatives) {
            paddedStates = firstState(alternative, paddedStates) + states(alternative);
        }
        words = Math.ceilDiv(paddedStates, Long.SIZE);
        elementAt = new GlobElement[paddedStates];
        // Final states and padding accept no character, so that matching cannot continue into the
        // next alternative.
        Arrays.fill(elementAt, GlobElement.SEGMENTS);
        initial = new long[words];
        accepting = new long[words];
        skips = new long[words];
        loops = new long[words];
        int state = 0;
        for (List<GlobElement> alternative : alternatives) {
            state = firstState(alternative, state);
            set(initial, state);
            state = place(alternative, state);
        }
        close(initial);
        fillTables();
        if (mode == MatchMode.PATH) {
            acceptBeforeSlash();
        }
        for (int at = 1; mode == MatchMode.FOLDER && at < paddedStates; at++) {
            if (elementAt[at] == GlobElement.SLASH && elementAt[at - 1] != GlobElement.ANY) {
                set(accepting, at);
            }
        }
    }

    /**
     * Returns the number of states that a pattern needs.
     *
     * @throws IllegalArgumentException if that exceeds {@link #MAX_STATES}
     */
    static int countStates(List<List<GlobElement>> alternatives) {
        int states = alternatives.stream().mapToInt(GlobAutomaton::states).sum();
        if (states > MAX_STATES) {
            throw new IllegalArgumentException(
                    "the pattern is too large: it needs "
                            + states
                            + " matcher states, but the limit is "
                            + MAX_STATES);
        }
        return states;
    }

    /**
     * Computes the transitions. Most characters have the same transitions as their predecessor, and
     * then share its array.
     */
    private void fillTables() {
        for (int c = 0; c <= OTHER; c++) {
            advance[c] = new long[words];
            stay[c] = new long[words];
        }
        for (int state = 0; state < elementAt.length; state++) {
            if (elementAt[state] != GlobElement.SEGMENTS) {
                addTransitions(state, elementAt[state]);
            }
        }
        for (int c = 1; c <= OTHER; c++) {
            advance[c] = Arrays.equals(advance[c], advance[c - 1]) ? advance[c - 1] : advance[c];
            stay[c] = Arrays.equals(stay[c], stay[c - 1]) ? stay[c - 1] : stay[c];
        }
    }

    private void addTransitions(int state, GlobElement element) {
        if (mode == MatchMode.EXACT && element.character != GlobElement.WILDCARD) {
            if (element.character <= OTHER) {
                set(advance[element.character], state);
            }
            return;
        }
        for (int c = 0; c <= OTHER; c++) {
            if (accepts(element.accepts, c)) {
                set(element.isLoop ? stay[c] : advance[c], state);
            }
        }
    }

    /**
     * Makes a trailing slash optional by accepting in every state from which a slash would complete
     * a match.
     */
    private void acceptBeforeSlash() {
        long[] finals = accepting.clone();
        for (int state = 0; state < elementAt.length; state++) {
            long[] live = new long[words];
            set(live, state);
            long[] next = new long[words];
            step(live, '/', next);
            if (intersect(next, finals)) {
                set(accepting, state);
            }
        }
    }

    boolean matches(CharSequence text, int start, int end) {
        return run(text, start, end, false);
    }

    /**
     * Returns whether the path or any of its parent directories matches. The root directory is
     * represented by the empty path.
     */
    boolean matchesPathOrParent(String path) {
        return intersect(initial, accepting) || run(path, 0, path.length(), true);
    }

    private boolean run(CharSequence text, int start, int end, boolean acceptsParent) {
        if (!hasSeparateWords) {
            return runInWords(text, start, end, acceptsParent);
        }
        for (int word = 0; word < words; word++) {
            if (runInOneWord(word, text, start, end, acceptsParent)) {
                return true;
            }
        }
        return false;
    }

    private boolean runInOneWord(
            int word, CharSequence text, int start, int end, boolean acceptsParent) {
        long live = initial[word];
        int index = start;
        while (index < end && live != 0) {
            int c = codePoint(text, index, end);
            index += Character.charCount(c);
            if (acceptsParent && c == '/' && (live & accepting[word]) != 0) {
                return true;
            }
            live = ((live & forward(c)[word]) << 1) | (live & back(c)[word]);
            long skipped = live & skips[word];
            live |= (skipped << 1) | (skipped << SKIP_STATES);
            live |= (live & loops[word]) << 1;
        }
        return (live & accepting[word]) != 0;
    }

    private boolean runInWords(CharSequence text, int start, int end, boolean acceptsParent) {
        long[] live = initial.clone();
        long[] next = new long[words];
        int index = start;
        while (index < end && intersect(live, live)) {
            int c = codePoint(text, index, end);
            index += Character.charCount(c);
            if (acceptsParent && c == '/' && intersect(live, accepting)) {
                return true;
            }
            step(live, c, next);
            long[] swapped = live;
            live = next;
            next = swapped;
        }
        return intersect(live, accepting);
    }

    private void step(long[] live, int c, long[] next) {
        Arrays.fill(next, 0);
        orShifted(next, live, forward(c), 1);
        long[] back = back(c);
        for (int word = 0; word < words; word++) {
            next[word] |= live[word] & back[word];
        }
        close(next);
    }

    private long[] forward(int c) {
        if (c < TABLE_CHARS) {
            return advance[c];
        }
        // Fold the case first, because a few characters, such as the Kelvin sign, are case variants
        // of ASCII letters.
        int same = mode == MatchMode.EXACT ? c : lower(c);
        return isLatin1 ? advance[Math.min(same, OTHER)] : mask(c);
    }

    private long[] back(int c) {
        return stay[Math.min(c, OTHER)];
    }

    private static boolean intersect(long[] some, long[] others) {
        for (int word = 0; word < some.length; word++) {
            if ((some[word] & others[word]) != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the code point at {@code index}. If {@code end} splits a surrogate pair, only the
     * high surrogate is returned.
     */
    private static int codePoint(CharSequence text, int index, int end) {
        char first = text.charAt(index);
        if (Character.isHighSurrogate(first) && index + 1 < end) {
            return Character.codePointAt(text, index);
        }
        return first;
    }

    /** Returns the state at which an alternative starts, given the first unused state. */
    private int firstState(List<GlobElement> alternative, int unused) {
        int room = Long.SIZE - unused % Long.SIZE;
        return hasSeparateWords && states(alternative) > room ? unused + room : unused;
    }

    private static int states(List<GlobElement> alternative) {
        int states = 1;
        for (GlobElement element : alternative) {
            states += element == GlobElement.SEGMENTS ? SKIP_STATES : 1;
        }
        return states;
    }

    /**
     * Assigns consecutive states to an alternative, starting at {@code state}, and returns the next
     * unused state.
     */
    private int place(List<GlobElement> alternative, int state) {
        int next = state;
        for (GlobElement element : alternative) {
            if (element == GlobElement.SEGMENTS) {
                elementAt[next] = element;
                set(skips, next++);
                elementAt[next] = GlobElement.ANY;
                set(loops, next++);
                elementAt[next++] = GlobElement.SLASH;
                continue;
            }
            if (element.isLoop) {
                set(loops, next);
            }
            elementAt[next++] = element;
        }
        set(accepting, next);

        return next + 1;
    }

    /** Returns the set of states that a character advances. */
    private long[] mask(int character) {
        long[] mask = new long[words];
        for (int state = 0; state < elementAt.length; state++) {
            if (!elementAt[state].isLoop && accepts(elementAt[state].accepts, character)) {
                set(mask, state);
            }
        }
        return mask;
    }

    private boolean accepts(IntPredicate element, int character) {
        if (mode == MatchMode.NAME && LIKE_UNDERSCORE.indexOf(character) >= 0) {
            return LIKE_UNDERSCORE.chars().anyMatch(element);
        }
        return element.test(character)
                || (mode != MatchMode.EXACT
                        && (element.test(lower(character))
                                || element.test(Character.toUpperCase(character))));
    }

    static int lower(int character) {
        return Character.toLowerCase(Character.toUpperCase(character));
    }

    /**
     * Adds the states that can be reached without consuming input. One pass over the skip states
     * and one over the loop states are enough, because the parser merges adjacent elements of the
     * same kind.
     */
    private void close(long[] live) {
        orShifted(live, live, skips, 1);
        orShifted(live, live, skips, SKIP_STATES);
        orShifted(live, live, loops, 1);
    }

    /**
     * Computes {@code into |= (from & mask) << distance} across words, for a distance below 64.
     * Each word is read before it is written, so {@code into} may be {@code from}.
     */
    private static void orShifted(long[] into, long[] from, long[] mask, int distance) {
        long carried = 0;
        for (int word = 0; word < into.length; word++) {
            long moved = from[word] & mask[word];
            into[word] |= (moved << distance) | carried;
            carried = moved >>> (Long.SIZE - distance);
        }
    }

    private static void set(long[] bits, int index) {
        bits[index / Long.SIZE] |= 1L << index;
    }
}
