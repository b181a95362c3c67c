package io.neurocache.neurod.metrics;

import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.server.MemoryBudget;
import io.neurocache.edge.server.RejectReason;
import io.neurocache.edge.server.ServerCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/** Adds the section {@code process}. Stateless; safe from any thread. */
final class ProcessMetrics {
    private static final String SECTION = "process";
    private static final double MILLIS = 1e3;

    private ProcessMetrics() {}

    static void add(
            List<Metric> all, ServerCounters server, MemoryBudget memory, long droppedLines) {
        kernel(all, "rss_bytes", "VmRSS", "Resident memory, including mapped files.");
        kernel(all, "rss_anon_bytes", "RssAnon", "Resident anonymous memory.");
        gauge(all, "heap_bytes", "Used Java heap.", ProcessStatus.heapBytes());
        gauge(
                all,
                "direct_bytes",
                "Memory of the JVM's direct buffers.",
                ProcessStatus.directBytes());
        gauge(all, "client_memory_bytes", "Memory that clients hold.", memory.usedBytes());
        gauge(
                all,
                "client_memory_limit_bytes",
                "Memory that clients may hold.",
                memory.capacityBytes());
        gauge(all, "threads", "JVM threads.", ProcessStatus.threads());
        gauge(all, "connections", "Open client connections.", server.connectionsOpen());
        counter(
                all,
                "connections_accepted",
                "Client connections accepted.",
                server.connectionsTotal());
        all.add(
                byName(
                        "http_requests",
                        "Requests by protocol.",
                        "protocol",
                        HttpVersion.values(),
                        server::requests));
        all.add(
                byName(
                        "http_refused",
                        "Requests and connections rejected.",
                        "reason",
                        RejectReason.values(),
                        server::rejected));
        counter(
                all,
                "access_log_dropped",
                "Lines of the access log dropped because the disk was too slow.",
                droppedLines);
    }

    private static void gauge(List<Metric> all, String name, String help, long value) {
        all.add(Metric.gauge(SECTION, name, help, value));
    }

    private static void counter(List<Metric> all, String name, String help, long value) {
        all.add(Metric.counter(SECTION, name, help, value));
    }

    private static void kernel(List<Metric> all, String name, String field, String help) {
        OptionalLong bytes = ProcessStatus.kernelBytes(field);
        bytes.ifPresent(value -> gauge(all, name, help, value));
    }

    private static <E extends Enum<E>> Metric byName(
            String name, String help, String label, E[] values, ToLongFunction<E> count) {
        List<Metric.Labelled> labelled = new ArrayList<>();
        for (E value : values) {
            String text = value.name().toLowerCase(Locale.ROOT);
            labelled.add(new Metric.Labelled(text, count.applyAsLong(value)));
        }
        return new Metric(
                SECTION, name, Metric.Kind.COUNTER, help, new Metric.ByLabel(label, labelled));
    }

    /** Writes the metrics that every process has in Prometheus, as far as the system shows them. */
    static void write(Exposition to) {
        ProcessHandle.Info process = ProcessHandle.current().info();
        process.totalCpuDuration()
                .map(Duration::toMillis)
                .ifPresent(millis ->
                        to.family(
                                        "process_cpu_seconds_total",
                                        Exposition.Type.COUNTER,
                                        "Processor time used.")
                                .sample(millis / MILLIS));
        process.startInstant()
                .map(Instant::toEpochMilli)
                .ifPresent(millis ->
                        gauge(to, "process_start_time_seconds", "Start time.", millis / MILLIS));
        ProcessStatus.openFiles()
                .ifPresent(files ->
                        gauge(to, "process_open_fds", "Open files and sockets.", (double) files));
        ProcessStatus.maxFiles()
                .ifPresent(files ->
                        gauge(
                                to,
                                "process_max_fds",
                                "Maximum of open files and sockets.",
                                (double) files));
    }

    private static void gauge(Exposition to, String name, String help, double value) {
        to.family(name, Exposition.Type.GAUGE, help).sample(value);
    }
}
