package io.neurocache.neurod.metrics;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads memory and thread counts from the kernel and the JVM. Safe from any thread. */
final class ProcessStatus {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Path FILES = Path.of("/proc/self/fd");
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    private ProcessStatus() {}

    /**
     * Returns a memory size from {@code /proc/self/status}, in bytes. Null if it cannot be read, as
     * on other systems than Linux.
     *
     * @param name such as VmRSS or RssAnon
     */
    static @Nullable Long kernelBytes(String name) {
        try {
            for (String line : Files.readAllLines(STATUS)) {
                if (line.startsWith(name + ":")) {
                    String digits = line.replaceAll("[^0-9]", "");
                    return Long.parseLong(digits) * 1024;
                }
            }
            return null;
        } catch (IOException e) {
            // Missing on other systems and unreadable in some containers. The metric is omitted
            // then.
            return null;
        }
    }

    /** Returns the number of open files and sockets; null if it cannot be read. */
    static @Nullable Long openFiles() {
        try (Stream<Path> files = Files.list(FILES)) {
            return files.count();
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns the limit of open files and sockets; null if it is unlimited or unknown. */
    static @Nullable Long maxFiles() {
        try {
            for (String line : Files.readAllLines(LIMITS)) {
                Matcher limit = OPEN_FILES.matcher(line);
                if (limit.lookingAt()) {
                    return Long.parseLong(limit.group(1));
                }
            }
            return null;
        } catch (IOException e) {
            return null;
        }
    }

    static @Nullable Double cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(time -> time.toMillis() / 1e3)
                .orElse(null);
    }

    static @Nullable Double startSeconds() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(time -> time.toEpochMilli() / 1e3)
                .orElse(null);
    }

    static long heapBytes() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Returns the memory of direct buffers known to the JVM, without Netty's own arenas. */
    static long directBytes() {
        long sum = 0;
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            if (pool.getName().equals("direct")) {
                sum += pool.getMemoryUsed();
            }
        }
        return sum;
    }

    static long threads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
