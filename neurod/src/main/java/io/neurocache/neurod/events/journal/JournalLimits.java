package io.neurocache.neurod.events.journal;

import io.neurocache.base.Check;

/**
 * The size limits of a journal.
 *
 * @param fileBytes size at which a segment ends, 4 KiB to 64 MiB
 * @param files maximum number of segments, 2 to 4096; the oldest is deleted first
 */
public record JournalLimits(int fileBytes, int files) {
    /** 64 MiB in total: hours of a busy cluster, days of an idle one. */
    public static final JournalLimits DEFAULT = new JournalLimits(1 << 20, 64);

    public JournalLimits {
        Check.argument(fileBytes >= 4 << 10 && fileBytes <= 64 << 20, "fileBytes", fileBytes);
        Check.argument(files >= 2 && files <= 4096, "files", files);
    }
}
