package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.Coverage;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.RangeProbe;
import io.neurocache.edge.http.rules.Slices;
import org.jspecify.annotations.Nullable;

/**
 * How much of an object a {@link Fill} requests. {@link Slicing} chooses the scope before the
 * fetch.
 *
 * @param maxDownloadBytes the length up to which a file counts as being downloaded, and is fetched
 *     in one piece whenever it fits
 * @param probe the range to request first, or null to request the whole object
 * @param outlastsReaders whether a large body is still fetched when no client is reading it
 */
record FetchScope(long maxDownloadBytes, @Nullable RangeProbe probe, boolean outlastsReaders) {
    /** Returns a fetch that tells the origin and the peers about this scope. */
    FetchRequest applyTo(FetchRequest fetch, FillTerms terms) {
        FetchRequest limited = probe == null ? fetch : probe.addTo(fetch);
        return maxDownloadBytes == FillTerms.UNLIMITED
                        && terms.maxBodyBytes() == FillTerms.UNLIMITED
                ? limited
                : Slicing.markAsPart(limited);
    }

    /** Returns the length in bytes up to which a body is better stored in one piece. */
    long maxWholeBytes(FillTerms terms, Coverage coverage) {
        if (maxDownloadBytes == FillTerms.UNLIMITED) {
            return terms.maxBodyBytes();
        }
        long unsliced = coverage.part() == null ? Slices.MAX_WHOLE_BYTES : Slices.MAX_SLICE_BYTES;
        return Math.max(maxDownloadBytes, unsliced);
    }
}
