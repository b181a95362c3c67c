package io.neurocache.neurod.monitoring.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads what this process uses from the kernel and the JVM. Unknown values are null. */
public final class ProcessStatus {
    private static final @Nullable UnixOperatingSystemMXBean SYSTEM =
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix
                    : null;

    private ProcessStatus() {}

    /** Returns a size in bytes that a file below /proc has in KiB. */
    static @Nullable Long kernelBytes(String file, String name) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc", file))) {
                if (line.startsWith(name + ":")) {
                    return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
                }
            }
            return null;
        } catch (IOException _) {
            return null; // Missing on other systems, and unreadable in some containers.
        }
    }

    /**
     * Returns the memory that is left for the slab's pages: on the machine, and within the limit of
     * the cgroup. The JVM's own figure would count those pages as used.
     */
    public static @Nullable Long availableBytes() {
        Long machine = kernelBytes("meminfo", "MemAvailable");
        Long own = kernelBytes("self/status", "RssAnon");
        if (machine != null && own != null) {
            return Math.min(machine, Math.max(0, totalBytes() - own));
        }
        return machine;
    }

    /** Returns the memory of the machine, or the limit of the cgroup; the maximum if unknown. */
    public static long totalBytes() {
        return SYSTEM == null ? Long.MAX_VALUE : SYSTEM.getTotalMemorySize();
    }

    public static @Nullable Long openFiles() {
        return SYSTEM == null ? null : SYSTEM.getOpenFileDescriptorCount();
    }

    public static @Nullable Long maxFiles() {
        return SYSTEM == null ? null : SYSTEM.getMaxFileDescriptorCount();
    }

    static @Nullable Double cpuSeconds() {
        ProcessHandle.Info process = ProcessHandle.current().info();
        return process.totalCpuDuration().map(time -> time.toMillis() / 1e3).orElse(null);
    }

    static @Nullable Double startSeconds() {
        ProcessHandle.Info process = ProcessHandle.current().info();
        return process.startInstant().map(time -> time.toEpochMilli() / 1e3).orElse(null);
    }

    static long heapBytes() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Returns the memory of direct buffers known to the JVM, without Netty's own arenas. */
    static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    static long threads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
