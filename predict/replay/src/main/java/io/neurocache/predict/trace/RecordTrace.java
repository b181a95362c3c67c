package io.neurocache.predict.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.predict.accesslog.LogEntry;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecords;
import java.io.IOException;
import java.nio.file.Path;

/** Reads a daemon's access records as a trace. Stateless; safe from any thread. */
final class RecordTrace {
    private RecordTrace() {}

    /**
     * Reads a directory of access records, even while the daemon is writing.
     *
     * @throws TraceException if it has no records
     */
    static Trace read(String name, Path directory) throws IOException {
        TraceBuilder trace = new TraceBuilder(name);
        long accesses =
                AccessRecords.read(
                        directory,
                        access ->
                                trace.add(
                                        access.millis() / 1_000,
                                        Integer.toHexString(access.client()).getBytes(UTF_8),
                                        access.key().getBytes(UTF_8),
                                        size(access),
                                        access.waitedMicros() == 0
                                                ? LogEntry.UNKNOWN
                                                : access.waitedMicros()));
        if (accesses == 0) {
            throw new TraceException(
                    name, 1, "no access records in this directory; to read logs, name the files");
        }
        return trace.build();
    }

    private static long size(AccessRecord access) {
        return access.bytes() == AccessRecord.UNKNOWN_BYTES ? TraceBuilder.NO_SIZE : access.bytes();
    }
}
