package io.neurocache.neurod.traffic;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Remembers the full form of the {@value #MAX_URLS} truncated URLs that were sampled last, so that
 * they can be explained. A URL has at most 8 KiB by default, so this takes about 2 MiB at most,
 * whereas samples with full URLs could take a hundred times as much.
 *
 * <p>This class is thread-safe.
 */
final class TruncatedUrls {
    static final int MAX_URLS = 256;

    private final SequencedMap<String, String> fullUrls = new LinkedHashMap<>();

    synchronized void add(String truncated, String full) {
        fullUrls.putLast(truncated, full);
        if (fullUrls.size() > MAX_URLS) {
            fullUrls.pollFirstEntry();
        }
    }

    synchronized String inFull(String url) {
        return fullUrls.getOrDefault(url, url);
    }
}
