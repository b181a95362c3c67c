package io.neurocache.edge.store;

import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.ImageRules;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the compressed copies of a stored response. The copies are stored directly after the
 * original body, in list order.
 *
 * @param stage which copies are still to be made
 * @param list at most {@value #MAX_COPIES} copies, in order of preference
 * @param checksum the CRC-32C of the original body, or 0 if there are no copies
 */
public record CompressedCopies(Stage stage, List<Copy> list, int checksum) {
    /**
     * Indicates that the response is not compressible, or that compressing it saved too little
     * space.
     */
    public static final CompressedCopies NONE = new CompressedCopies(Stage.DONE, List.of(), 0);

    /**
     * Indicates that the response is waiting to be compressed. A sliced response keeps this state,
     * because the copies belong to its slices.
     */
    public static final CompressedCopies PENDING =
            new CompressedCopies(Stage.PENDING, List.of(), 0);

    public static final int MAX_COPIES = 8;

    /** How far the work on a response's copies has come. */
    public enum Stage {
        /** No copy has been made yet. */
        PENDING,
        /** The quick copies exist. Another request makes a smaller Brotli copy worthwhile. */
        QUICK,
        /** No compression is left to do. An image at this stage has not been converted. */
        DONE,
        /** The response is an image that has an AVIF copy, or that cannot get one. */
        CONVERTED
    }

    /**
     * A single compressed copy of the body.
     *
     * @param length the compressed size in bytes
     * @param dictionary the ID of the compression dictionary, or {@link DictionaryRules#NONE}
     */
    public record Copy(ContentCoding coding, int length, long dictionary) {}

    public CompressedCopies {
        list = List.copyOf(list);
    }

    /** Returns the headers of the original response, followed by the headers of each copy. */
    List<Fields> fields(Fields response) {
        // Vary: Accept is added only when an image is sent, because peers must not get it.
        boolean isUnchanged = equals(NONE) || stage == Stage.CONVERTED;
        Fields original = isUnchanged ? response : CompressionRules.ofOriginal(response);
        List<Fields> all = new ArrayList<>(List.of(original));
        Fields source =
                stage == Stage.CONVERTED ? ImageRules.withTag(original, checksum) : original;
        list.forEach(
                copy -> all.add(CompressionRules.ofCopy(source, copy.coding(), copy.dictionary())));
        return all;
    }

    /**
     * Returns the metadata of the copy that the client prefers (RFC 9110 §12.5.3), or of the
     * original response if no copy is suitable.
     *
     * <p>Peers always receive the original, because they make their own compressed copies. Range
     * requests also use the original, so that a client never combines parts with different codings.
     * Finally, the original is used when another site requests a session-specific page, because the
     * compressed length could leak secrets. An AVIF copy is never chosen here, because it depends
     * on the route; see {@link SelectedResponse#asImageCopy}.
     */
    static StoredHead choose(StoredHead original, Fields request) {
        int count = original.copyCount();
        if (count == 0 || original.stage() == Stage.CONVERTED || needsOriginal(original, request)) {
            return original;
        }
        if (request.contains("If-None-Match")) {
            // Prefer the representation that the client has cached. It is still valid, even if a
            // different copy would be chosen now.
            if (CompressionRules.isKnown(request, original.fields())) {
                return original;
            }
            for (int i = 0; i < count; i++) {
                StoredHead copy = original.copy(i);
                if (CompressionRules.isKnown(request, copy.fields())) {
                    return copy;
                }
            }
        }
        return preferred(original, request);
    }

    private static StoredHead preferred(StoredHead original, Fields request) {
        int count = original.copyCount();
        long dictionary = DictionaryRules.offered(request);
        int chosen = -1;
        int best = Math.max(1, AcceptEncoding.weight(request, "identity"));
        if (original.needsDecoding()) {
            best = Math.max(best, AcceptEncoding.weight(request, AcceptEncoding.GZIP));
        }
        for (int i = 0; i < count; i++) {
            if (original.dictionary(i) != DictionaryRules.NONE) {
                if (original.dictionary(i) == dictionary) {
                    return original.copy(i);
                }
                continue;
            }
            int weight = AcceptEncoding.weight(request, original.coding(i).token());
            if (weight > best || (weight == best && chosen < 0)) {
                chosen = i;
                best = weight;
            }
        }
        return chosen < 0 ? original : original.copy(chosen);
    }

    /**
     * Returns whether a request may get a response in gzip, by the same rules as for a stored copy.
     */
    public static boolean allowsGzip(StoredHead original, Fields request) {
        return AcceptEncoding.weight(request, AcceptEncoding.GZIP)
                        >= Math.max(1, AcceptEncoding.weight(request, "identity"))
                && !needsOriginal(original, request);
    }

    /** Returns whether a response gets copies, and a request may get a delta among them. */
    public static boolean allowsDelta(StoredHead selected, Fields request) {
        Stage stage = selected.stage();
        return (stage == Stage.PENDING
                        || stage == Stage.QUICK
                        || (stage == Stage.DONE && selected.copyCount() > 0))
                && !needsOriginal(selected, request);
    }

    private static boolean needsOriginal(StoredHead original, Fields request) {
        return request.contains("Range")
                || request.contains(PeerRequestInfo.NAME)
                || (request.contains("Cookie")
                        && CompressionRules.mayBeCrossSite(request, "https")
                        && Credentials.find(request) != null
                        && Tokens.has(original.fields(), "Vary", "Cookie"));
    }
}
