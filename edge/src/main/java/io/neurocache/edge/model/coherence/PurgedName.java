package io.neurocache.edge.model.coherence;

/**
 * Identifies an entry of {@link ActivePurges}. Anyone can construct a name with a given {@linkplain
 * NameHashes hash}, so the host is kept apart. A collision then reaches another host only if the
 * hosts collide too, and never reaches an upload, which cannot be fetched again.
 *
 * @param host the hash of the host or site to which the purge is limited, or {@link #ANY_HOST}
 * @param hash the hash of the key, prefix or tag, or {@link #WHOLE_HOST}
 */
record PurgedName(long host, long hash) {
    // No host and no tag has this hash.
    static final long ANY_HOST = NameHashes.NO_TAG;
    static final long WHOLE_HOST = NameHashes.NO_TAG;
}
