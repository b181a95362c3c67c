package io.neurocache.predict.record;

import io.neurocache.base.Check;

/**
 * Limits of the stored access records.
 *
 * @param files maximum number of files, 2 or more; the oldest is deleted for the newest
 * @param fileBytes maximum size of a file, 4 KiB to 64 MiB
 */
public record RecordLimits(int files, int fileBytes) {
    static final int MAX_FILE_BYTES = 64 << 20;

    /** 32 MiB, or about 900,000 responses. */
    public static final RecordLimits DEFAULT = new RecordLimits(16, 2 << 20);

    public RecordLimits {
        Check.argument(files >= 2, "files must be at least 2", files);
        Check.argument(fileBytes >= 4 << 10, "fileBytes must be at least 4 KiB", fileBytes);
        Check.argument(fileBytes <= MAX_FILE_BYTES, "fileBytes must be at most 64 MiB", fileBytes);
    }
}
