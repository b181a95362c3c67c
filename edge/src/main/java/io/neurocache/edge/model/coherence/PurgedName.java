package io.neurocache.edge.model.coherence;

/**
 * Identifies an entry of {@link ActivePurges}. Anyone can construct a name with a given {@linkplain
 * NameHashes hash}, so the host is kept apart. A collision then cannot reach another host.
 *
 * @param host the hash of the host or site to which the purge is limited, or {@link #ANY_HOST}
 * @param hash the hash of the key, prefix or tag
 */
record PurgedName(long host, long hash) {
    static final long ANY_HOST = 0;
}
