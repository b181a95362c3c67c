/**
 * Access records: recent responses to clients, which the edge writes to a bounded number of files
 * and the trainer reads.
 *
 * <pre>{@code
 * try (AccessRecorder recorder = AccessRecorder.open(directory, RecordLimits.DEFAULT)) {
 *     recorder.append(new AccessRecord(millis, client, key, bytes, how, waitedMicros));
 * }
 * AccessRecords.read(directory, access -> ...);
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@NullMarked
package io.neurocache.predict.record;

import org.jspecify.annotations.NullMarked;
