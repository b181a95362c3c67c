package io.neurocache.edge.cache.inspection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.MediaTypes;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A fingerprint of one response, with which the answer to the node's own request is compared with
 * what visitors get. It takes a few dozen bytes, and reveals nothing of the content.
 */
sealed interface Render {
    /** Returns whether this response can take the place of the given one, which visitors got. */
    boolean matches(Render reference);

    /**
     * A response that is neither a page nor an image. It matches any other of the same type.
     *
     * @param type the hash of the media type
     */
    record Other(int type) implements Render {
        @Override
        public boolean matches(Render reference) {
            return equals(reference);
        }
    }

    /**
     * An image. It matches only the same image, because a placeholder may differ from it as little
     * as an edited image does.
     *
     * @param type the hash of the media type
     * @param bytes the length of the image, or {@link #UNKNOWN}
     * @param start the checksum of the first {@link #START_BYTES}, or {@link #UNKNOWN}
     */
    record Image(int type, long bytes, int start) implements Render {
        static final int UNKNOWN = -1;
        static final int START_BYTES = 1 << 10;

        /** Returns the fingerprint of an image whose body is not known. */
        static Image of(Fields response, long bodyLength) {
            boolean isEncoded = response.contains("Content-Encoding");
            return new Image(
                    MediaTypes.of(response).hashCode(), isEncoded ? UNKNOWN : bodyLength, UNKNOWN);
        }

        /** Adds the decoded start of the body, which has one character for each byte. */
        Image startingWith(String text) {
            var checksum = new CRC32C();
            checksum.update(text.getBytes(ISO_8859_1));
            return new Image(type, bytes, (int) checksum.getValue());
        }

        @Override
        public boolean matches(Render reference) {
            return reference instanceof Image other
                    && type == other.type
                    && mayBeEqual(bytes, other.bytes)
                    && mayBeEqual(start, other.start);
        }

        private static boolean mayBeEqual(long one, long other) {
            return one == other || one == UNKNOWN || other == UNKNOWN;
        }
    }

    /**
     * An HTML page. Two renders of a page differ in their dates, counters and widgets, so a page
     * only has to resemble its reference: it needs the same title, about half of the same words,
     * and at least half of the length.
     *
     * <p>The words are compared by one-permutation MinHash (Li, Owen and Zhang, 2012). Each word
     * falls into one of 32 bins, and four bits of the smallest hash in each bin are kept. The share
     * of equal bins estimates the share of words that two pages have in common.
     *
     * @param title the hash of the title without its digits
     * @param lowBins the first 16 bins, in which 0 stands for an empty one
     * @param hasMarks whether the page has the marks of its application, which show its source
     *     better than its words do. Only its length is compared then.
     * @param values the {@linkplain RandomValues#digest digest} of the page's random values
     */
    record Page(int chars, int title, long lowBins, long highBins, boolean hasMarks, int values)
            implements Render {
        private static final int BINS_PER_LONG = 16;
        private static final int BINS = 2 * BINS_PER_LONG;

        /** Longer runs of ASCII characters are URLs, identifiers or random values. */
        private static final int MAX_WORD_CHARS = RandomValues.MIN_CHARS - 1;

        /** The length of the start of a page in which the title is expected. */
        private static final int MAX_HEAD_CHARS = 64 << 10;

        private static final Pattern TITLE = Pattern.compile("<(?i:title)[^<>]{0,200}+>([^<]*+)");

        /**
         * Returns the fingerprint of a page, in time proportional to its length.
         *
         * @param html the decoded body, with one character for each byte
         */
        static Page of(String html, boolean hasMarks, int values) {
            int[] smallest = smallestHashes(html);
            long[] bins = new long[2];
            for (int bin = 0; bin < BINS; bin++) {
                long kept = smallest[bin] == Integer.MAX_VALUE ? 0 : 1 + smallest[bin] % 15;
                bins[bin / BINS_PER_LONG] |= kept << (4 * (bin % BINS_PER_LONG));
            }
            return new Page(html.length(), titleOf(html), bins[0], bins[1], hasMarks, values);
        }

        private static int[] smallestHashes(String html) {
            int[] smallest = new int[BINS];
            Arrays.fill(smallest, Integer.MAX_VALUE);
            int end;
            for (int start = 0; start < html.length(); start = end + 1) {
                long hash = 0;
                for (end = start; end < html.length() && isInWord(html.charAt(end)); end++) {
                    hash = (hash + html.charAt(end)) * 0x9E3779B97F4A7C15L;
                }
                if (end > start && isTelling(html, start, end)) {
                    hash = (hash ^ (hash >>> 29)) * 0xBF58476D1CE4E5B9L;
                    int bin = (int) (hash >>> 27) & (BINS - 1);
                    smallest[bin] = Math.min(smallest[bin], (int) (hash >>> 34));
                }
            }
            return smallest;
        }

        private static boolean isInWord(char c) {
            return c > 127 || RandomValues.isInValue(c);
        }

        /**
         * Returns whether a word helps to tell pages apart. The names of tags and attributes do
         * not, because all pages have them, and words with digits change between two renders.
         */
        private static boolean isTelling(String html, int start, int end) {
            if (html.startsWith("<", start - 1) || html.startsWith("=", end)) {
                return false;
            }
            boolean isAscii = true;
            for (int at = start; at < end; at++) {
                if (Tokens.isDigit(html.charAt(at))) {
                    return false;
                }
                isAscii &= html.charAt(at) <= 127;
            }
            return !isAscii || end - start <= MAX_WORD_CHARS;
        }

        private static int titleOf(String html) {
            Matcher title = TITLE.matcher(html).region(0, Math.min(html.length(), MAX_HEAD_CHARS));
            return title.find()
                    ? title.group(1)
                            .chars()
                            .filter(c -> !Tokens.isDigit(c))
                            .reduce(0, (hash, c) -> 31 * hash + c)
                    : 0;
        }

        @Override
        public boolean matches(Render reference) {
            return reference instanceof Page other && resembles(other) && values == other.values;
        }

        /** Returns whether the given render differs from this one in its random values alone. */
        boolean hasOtherValuesThan(Render earlier) {
            return earlier instanceof Page other && resembles(other) && values != other.values;
        }

        private boolean resembles(Page reference) {
            return 2L * chars >= reference.chars
                    && (hasMarks
                            || (title == reference.title && sharedWords(reference) >= 1 / 2.0));
        }

        /**
         * Returns whether another page seems to belong to the same site, because it has many of the
         * same words in its menus and markup. A firewall's page has almost none of them.
         */
        boolean hasLayoutOf(Render other) {
            return other instanceof Page page && sharedWords(page) >= 1 / 3.0;
        }

        private double sharedWords(Page other) {
            int used = 0;
            int equal = 0;
            for (int bin = 0; bin < BINS; bin++) {
                if (bin(bin) != 0 || other.bin(bin) != 0) {
                    used++;
                    equal += bin(bin) == other.bin(bin) ? 1 : 0;
                }
            }
            return used == 0 ? 1 : (double) equal / used;
        }

        private long bin(int index) {
            long bins = index < BINS_PER_LONG ? lowBins : highBins;
            return (bins >>> (4 * (index % BINS_PER_LONG))) & 0xF;
        }
    }
}
