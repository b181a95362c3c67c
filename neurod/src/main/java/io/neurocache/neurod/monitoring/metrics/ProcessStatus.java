package io.neurocache.neurod.monitoring.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads this process's resource usage from the kernel and the JVM. Methods return null if a value
 * is not available on this platform.
 */
public final class ProcessStatus {
    private static final @Nullable UnixOperatingSystemMXBean SYSTEM =
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix
                    : null;

    private ProcessStatus() {}

    /**
     * Reads a field given in KiB from a file under {@code /proc} and returns its value in bytes, or
     * null if it cannot be read.
     */
    static @Nullable Long kernelBytes(String file, String name) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc", file))) {
                if (line.startsWith(name + ":")) {
                    return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
                }
            }
            return null;
        } catch (IOException _) {
            return null; // /proc is specific to Linux and is unreadable in some containers.
        }
    }

    /**
     * Returns the number of bytes of memory available for keeping the cache's mapped file resident,
     * or null if unknown. The result respects both the machine's available memory and the cgroup
     * limit. The JVM's figure for free memory is unsuitable, because it counts the page cache as
     * used.
     */
    public static @Nullable Long availableBytes() {
        Long machine = kernelBytes("meminfo", "MemAvailable");
        Long own = kernelBytes("self/status", "RssAnon");
        if (machine != null && own != null) {
            return Math.min(machine, Math.max(0, totalBytes() - own));
        }
        return machine;
    }

    /**
     * Returns the machine's total memory or the cgroup limit in bytes, or {@link Long#MAX_VALUE} if
     * it is unknown.
     */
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

    /**
     * Returns the memory used by direct buffers. Netty's buffers are counted separately, because
     * Netty allocates them in a way that the JVM does not track.
     */
    static long directBytes() {
        long nettyBytes =
                ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider allocator
                        ? allocator.metric().usedDirectMemory()
                        : 0;
        return nettyBytes
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    static long threads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
