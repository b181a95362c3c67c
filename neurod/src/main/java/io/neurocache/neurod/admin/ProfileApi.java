package io.neurocache.neurod.admin;

import io.neurocache.edge.exchange.Exchange;
import io.neurocache.neurod.http.BlockingRequests;
import io.neurocache.neurod.http.Responses;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;

/**
 * Records where this process spends its time, for {@code /admin/profile}, as a file of the JDK's
 * flight recorder. One recording at a time.
 */
final class ProfileApi {
    static final int MAX_SECONDS = 60;

    private static final String TYPE = "application/octet-stream";
    private static final int MAX_BYTES = 16 << 20;
    private static final Duration SAMPLING_PERIOD = Duration.ofMillis(20);

    /**
     * Stack traces, locks, collections and the load of threads. Not those events that have system
     * properties, options, variables, files or addresses, which may contain secrets.
     */
    private static final List<String> EVENTS =
            List.of(
                    "jdk.ExecutionSample",
                    "jdk.NativeMethodSample",
                    "jdk.ObjectAllocationSample",
                    "jdk.JavaMonitorEnter",
                    "jdk.VirtualThreadPinned",
                    "jdk.GarbageCollection",
                    "jdk.GCHeapSummary",
                    "jdk.CPULoad",
                    "jdk.ThreadCPULoad");

    private final BlockingRequests recordings = new BlockingRequests("profile", 1);

    /** Responds after this many seconds. */
    void profile(Exchange exchange, int seconds) {
        if (!FlightRecorder.isAvailable()) {
            Responses.text(exchange, 501, "This JVM has no flight recorder.");
        } else {
            recordings.start(
                    exchange,
                    () -> Responses.ok(exchange, TYPE, record(Duration.ofSeconds(seconds))));
        }
    }

    /** Records for some time and returns the file. Blocks. */
    static byte[] record(Duration duration) throws IOException, InterruptedException {
        try (Recording recording = new Recording()) {
            EVENTS.forEach(recording::enable);
            recording.enable("jdk.ExecutionSample").withPeriod(SAMPLING_PERIOD);
            recording.enable("jdk.NativeMethodSample").withPeriod(SAMPLING_PERIOD);
            recording.setMaxSize(MAX_BYTES);
            recording.start();
            Thread.sleep(duration);
            recording.stop();
            try (InputStream data = recording.getStream(null, null)) {
                byte[] file = data == null ? new byte[0] : data.readNBytes(MAX_BYTES + 1);
                if (file.length == 0 || file.length > MAX_BYTES) {
                    throw new IOException("it recorded " + file.length + " bytes");
                }
                return file;
            }
        }
    }
}
