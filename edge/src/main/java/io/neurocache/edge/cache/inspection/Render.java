package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.rules.Label;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fingerprint of one response, with which the answer to the node's own request is compared with
 * what visitors get. It takes a few dozen bytes, and reveals nothing of the content.
 */
sealed interface Render {
    /** Returns whether this response can take the place of the given one, which may be null. */
    boolean matches(@Nullable Render reference);

    /**
     * A page or an image that is shared only on proof, because nobody has given it a lifetime.
     *
     * @param hashes the {@linkplain PageText#hashes hashes of a page}, or the one of an image
     * @param title the hash of a page's title
     * @param cookies the hashes of the cookies that the response sets, apart from harmless ones
     */
    record Exact(List<Long> hashes, int title, List<Integer> cookies) implements Render {
        private static final Pattern PROOF =
                Pattern.compile("\\p{XDigit}{8}(?:\\.\\p{XDigit}{16}){1,4}");

        /** Returns the fingerprint in a copy's label, or null if it has none. */
        static @Nullable Exact of(Label label) {
            String proof = label.proof();
            if (!PROOF.matcher(proof).matches()) {
                return null;
            }
            String[] parts = proof.split("\\.", -1);
            return new Exact(
                    Stream.of(parts).skip(1).map(HexFormat::fromHexDigitsToLong).toList(),
                    HexFormat.fromHexDigits(parts[0]),
                    List.of());
        }

        /** Returns the text that {@link #of} reads. It has no cookies, because no copy has any. */
        String proof() {
            HexFormat hex = HexFormat.of();
            return hashes.stream()
                    .map(hash -> hex.toHexDigits(hash.longValue()))
                    .collect(Collectors.joining(".", hex.toHexDigits(title) + ".", ""));
        }

        @Override
        public boolean matches(@Nullable Render reference) {
            return reference instanceof Exact other && !Collections.disjoint(hashes, other.hashes);
        }

        /** Returns whether both responses set a cookie to the same value. */
        boolean sharesCookieWith(@Nullable Render reference) {
            return reference instanceof Exact other
                    && !Collections.disjoint(cookies, other.cookies);
        }
    }

    /**
     * Any other response, which only has to be told from a firewall's page or a placeholder.
     *
     * @param type the hash of the media type
     * @param bytes the length of an image, or {@link #ANY}
     * @param start the hash of an image's first bytes or of a page's title, or {@link #ANY}
     */
    record Outline(int type, long bytes, int start) implements Render {
        static final int ANY = -1;

        @Override
        public boolean matches(@Nullable Render reference) {
            return reference instanceof Outline other
                    && type == other.type
                    && mayBeEqual(bytes, other.bytes)
                    && mayBeEqual(start, other.start);
        }

        private static boolean mayBeEqual(long one, long other) {
            return one == other || one == ANY || other == ANY;
        }
    }
}
