package io.neurocache.edge.http.glob;

import io.neurocache.base.Check;
import io.neurocache.edge.http.UrlPath;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the part of a path that each wildcard of a {@link Glob} matches, for use in rewrites and
 * redirects. A pair of braces counts as one wildcard. If a path can be divided in several ways,
 * earlier wildcards match as much as possible.
 *
 * <p>Matching never backtracks, so it takes time proportional to the length of the path times the
 * length of the pattern. Instances are immutable.
 */
public final class GlobParts {
    private static final int FORWARD = 1;
    private static final int BACKWARD = -1;

    private final List<Piece> pieces;
    private final List<Kind> wildcards;

    /** The role of a piece in its pattern. */
    enum Kind {
        LITERAL,
        WILDCARD,
        DOUBLE_STAR
    }

    /** A wildcard or a literal character, with the sequences of elements that it can match. */
    record Piece(Kind kind, List<List<GlobElement>> alternatives) {
        /** Matches zero or more whole segments. The captured text excludes the trailing slash. */
        static final Piece SEGMENTS =
                new Piece(
                        Kind.DOUBLE_STAR,
                        List.of(List.of(), List.of(GlobElement.ANY, GlobElement.SLASH)));

        static Piece of(Kind kind, GlobElement element) {
            return new Piece(kind, List.of(List.of(element)));
        }

        static Piece ofBraces(List<List<GlobElement>> alternatives) {
            List<List<GlobElement>> parsed = new ArrayList<>();
            for (List<GlobElement> tokens : alternatives) {
                List<GlobElement> elements = new ArrayList<>();
                for (GlobElement token : tokens) {
                    GlobElement previous = elements.isEmpty() ? null : elements.getLast();
                    Check.argument(
                            token != GlobElement.SLASH || previous != GlobElement.ANY,
                            "the target refers to the path's wildcards, so the path must not"
                                    + " contain **/ inside braces");
                    boolean isSecondStar = token.isLoop && previous != null && previous.isLoop;
                    elements.add(isSecondStar ? GlobElement.ANY : token);
                }
                parsed.add(elements);
            }
            return new Piece(Kind.WILDCARD, parsed);
        }
    }

    /**
     * Compiles a path pattern so that the text matched by its wildcards can be extracted.
     *
     * @throws IllegalArgumentException if the pattern starts with a brace, or matches whole
     *     segments inside braces
     */
    public GlobParts(Glob path) {
        Check.argument(
                !path.pattern().startsWith("{"),
                "the target refers to the path's wildcards, so the path must start with a slash");
        pieces = new GlobScanner(Glob.decoded(path.pattern())).pieces();
        wildcards = pieces.stream().map(Piece::kind).filter(kind -> kind != Kind.LITERAL).toList();
    }

    /** Returns the number of wildcards. */
    public int count() {
        return wildcards.size();
    }

    /**
     * Returns the zero-based index of the wildcard {@code **}, or -1 unless there is exactly one.
     */
    public int indexOfDoubleStar() {
        int first = wildcards.indexOf(Kind.DOUBLE_STAR);
        return first == wildcards.lastIndexOf(Kind.DOUBLE_STAR) ? first : -1;
    }

    /**
     * Returns the text that each wildcard matches, encoded as the client sent it. Returns null if
     * the path does not match or is not valid UTF-8.
     */
    public @Nullable List<String> find(UrlPath path) {
        int[] text = path.literal().codePoints().toArray();
        // For each piece, find the positions from which the rest of the pattern can match.
        BitSet[] starts = new BitSet[pieces.size() + 1];
        starts[pieces.size()] = only(text.length);
        for (int index = pieces.size() - 1; index >= 0; index--) {
            starts[index] = advance(starts[index + 1], pieces.get(index), text, BACKWARD);
        }
        if (!starts[0].get(0) || path.literal().indexOf('\ufffd') >= 0) {
            return null;
        }
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int index = 0; index < pieces.size(); index++) {
            Piece piece = pieces.get(index);
            BitSet ends = advance(only(start), piece, text, FORWARD);
            ends.and(starts[index + 1]);
            int end = ends.length() - 1;
            if (piece.kind != Kind.LITERAL) {
                int partEnd = piece.equals(Piece.SEGMENTS) ? Math.max(start, end - 1) : end;
                parts.add(
                        path.target()
                                .substring(offset(path, text, start), offset(path, text, partEnd)));
            }
            start = end;
        }
        return parts;
    }

    /** Converts a position in the decoded path to an offset in the request target. */
    private static int offset(UrlPath path, int[] text, int position) {
        String target = path.target();
        String before = "/" + new String(text, 0, position);
        int at = target.length() - UrlPath.after(before, target).length();
        // Skip repeated slashes, which the decoded path does not contain.
        while (before.endsWith("/")
                && (target.startsWith("/", at) || target.regionMatches(true, at, "%2f", 0, 3))) {
            at += target.charAt(at) == '/' ? 1 : 3;
        }
        return at;
    }

    /**
     * Returns the positions that can be reached by matching a piece at any of the given positions.
     */
    private static BitSet advance(BitSet from, Piece piece, int[] text, int direction) {
        BitSet reached = new BitSet();
        for (List<GlobElement> elements : piece.alternatives) {
            BitSet positions = from;
            for (GlobElement element : direction == FORWARD ? elements : elements.reversed()) {
                positions = advance(positions, element, text, direction);
            }
            reached.or(positions);
        }
        return reached;
    }

    private static BitSet advance(BitSet from, GlobElement element, int[] text, int direction) {
        BitSet reached = element.isLoop ? (BitSet) from.clone() : new BitSet();
        BitSet sources = element.isLoop ? reached : from;
        int at = direction == FORWARD ? sources.nextSetBit(0) : sources.length() - 1;
        while (at >= 0) {
            int next = at + direction;
            if (next >= 0
                    && next <= text.length
                    && element.accepts.test(text[Math.min(at, next)])) {
                reached.set(next);
            }
            at = direction == FORWARD ? sources.nextSetBit(next) : sources.previousSetBit(next);
        }
        return reached;
    }

    private static BitSet only(int position) {
        BitSet positions = new BitSet();
        positions.set(position);
        return positions;
    }
}
