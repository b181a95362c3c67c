package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.CyclicBufferAppender;
import io.neurocache.base.DiskSpace;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import io.neurocache.neurod.monitoring.metrics.ProcessStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves troubleshooting information about a node's host and process at {@code /admin/host}, {@code
 * /admin/logs}, {@code /admin/threads} and {@code /admin/profile}.
 */
final class DiagnosticsApi {
    private static final int DEFAULT_PROFILE_SECONDS = 10;
    private static final int MAX_PROFILE_SECONDS = 60;
    private static final int MAX_PROFILE_BYTES = 16 << 20;
    private static final Duration SAMPLING_PERIOD = Duration.ofMillis(20);

    /**
     * The JFR events to record, which cover stack traces, locks, garbage collections and CPU load.
     * Events that include system properties, JVM options, environment variables, file names or
     * addresses are left out because they may contain secrets.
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
    private final Path data;
    private final PeerTransport peerTransport;

    DiagnosticsApi(Path data, PeerTransport peerTransport) {
        this.data = data;
        this.peerTransport = peerTransport;
    }

    /**
     * Returns the host's current time and its file descriptor, disk and memory resources. Unknown
     * values are omitted.
     */
    AdminReply.Host host() {
        Long disk;
        try {
            disk = DiskSpace.usableBytes(data);
        } catch (IOException _) {
            disk = null; // The health checks report this failure separately.
        }
        return new AdminReply.Host(
                System.currentTimeMillis(),
                ProcessStatus.openFiles(),
                ProcessStatus.maxFiles(),
                disk,
                ProcessStatus.availableBytes(),
                Units.label(peerTransport));
    }

    /**
     * Returns the recent log lines at or above the given level.
     *
     * @param after the sequence number of the last line that the client has seen, or 0 for all
     *     lines
     */
    AdminReply.Logs logs(int node, long after, Level level) {
        List<ILoggingEvent> events = recent();
        long newest = events.isEmpty() ? 0 : events.getLast().getSequenceNumber();
        // Sequence numbers start over after a restart, so send all lines if the client's number is
        // ahead of ours.
        long known = after > newest ? 0 : after;
        List<String> lines =
                events.stream()
                        .filter(event -> event.getSequenceNumber() > known)
                        .filter(event -> event.getLevel().isGreaterOrEqual(level))
                        .map(event -> line(node, event))
                        .toList();
        return new AdminReply.Logs(newest, lines);
    }

    private static List<ILoggingEvent> recent() {
        List<ILoggingEvent> events = new ArrayList<>();
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                && context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(LogLines.RECENT)
                        instanceof CyclicBufferAppender<ILoggingEvent> buffer) {
            for (int i = 0; i < buffer.getLength(); i++) {
                ILoggingEvent event = buffer.get(i);
                if (event != null) {
                    events.add(event);
                }
            }
        }
        return events;
    }

    /** Formats an event with any stack trace on the same line. */
    private static String line(int node, ILoggingEvent event) {
        String message = event.getFormattedMessage();
        if (event.getThrowableProxy() != null) {
            message += " " + ThrowableProxyUtil.asString(event.getThrowableProxy());
        }
        return LogLines.of(node, event, message.strip());
    }

    static byte[] threads() {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<Thread, StackTraceElement[]> each : Thread.getAllStackTraces().entrySet()) {
            Thread thread = each.getKey();
            text.append(thread.getName()).append(' ').append(thread.getState()).append('\n');
            for (StackTraceElement frame : each.getValue()) {
                text.append("    at ").append(frame).append('\n');
            }
        }
        return text.toString().getBytes(UTF_8);
    }

    /** Profiles this process and responds with the JDK Flight Recorder file. */
    void profile(Exchange exchange, Query query) throws RequestException {
        int seconds = query.count("seconds", DEFAULT_PROFILE_SECONDS, MAX_PROFILE_SECONDS);
        if (!FlightRecorder.isAvailable()) {
            throw new RequestException(501, "This JVM has no flight recorder.");
        }
        String type = "application/octet-stream";
        recordings.start(
                exchange, () -> Responses.ok(exchange, type, record(Duration.ofSeconds(seconds))));
    }

    /** Makes a flight recording, blocking for the given duration, and returns its contents. */
    static byte[] record(Duration duration) throws IOException, InterruptedException {
        try (Recording recording = new Recording()) {
            EVENTS.forEach(recording::enable);
            recording.enable("jdk.ExecutionSample").withPeriod(SAMPLING_PERIOD);
            recording.enable("jdk.NativeMethodSample").withPeriod(SAMPLING_PERIOD);
            recording.setMaxSize(MAX_PROFILE_BYTES);
            recording.start();
            Thread.sleep(duration);
            recording.stop();
            return readAllowedEvents(recording);
        }
    }

    /**
     * Returns the contents of a stopped recording, keeping only the {@link #EVENTS}. Recordings
     * that run at the same time share their events, so one that an operator has started could
     * otherwise add the environment variables to this one.
     */
    private static byte[] readAllowedEvents(Recording recording) throws IOException {
        Path directory = Files.createTempDirectory("neurocache-profile");
        Path all = directory.resolve("all.jfr");
        Path allowed = directory.resolve("allowed.jfr");
        try {
            recording.dump(all);
            try (RecordingFile file = new RecordingFile(all)) {
                file.write(allowed, event -> EVENTS.contains(event.getEventType().getName()));
            }
            long bytes = Files.size(allowed);
            if (bytes == 0 || bytes > MAX_PROFILE_BYTES) {
                throw new IOException(
                        "the recording is empty or too large, at " + bytes + " bytes");
            }
            return Files.readAllBytes(allowed);
        } finally {
            Files.deleteIfExists(all);
            Files.deleteIfExists(allowed);
            Files.delete(directory);
        }
    }
}
