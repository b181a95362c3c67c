package io.neurocache.neurod.images;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.neurocache.base.CFunction;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.charset.StandardCharsets;

/** Takes away the rights of the current process, for good. This needs no privileges. */
final class Sandbox {
    /** The CPU time after which the kernel ends the process. */
    static final int MAX_CPU_SECONDS = 60;

    /** How much the address space may grow. That is enough for the largest permitted image. */
    private static final long MAX_ADDED_BYTES = 1L << 30;

    private static final int MAX_ADDED_THREADS = 256;

    private static final int PRIO_PGRP = 1;
    private static final int PR_SET_PDEATHSIG = 1;
    private static final int PR_SET_NO_NEW_PRIVS = 38;
    private static final int SIGKILL = 9;
    private static final int RLIMIT_CPU = 0;
    private static final int RLIMIT_CORE = 4;
    private static final int RLIMIT_NPROC = 6;
    private static final int RLIMIT_AS = 9;
    private static final int SECCOMP_SET_MODE_FILTER = 1;
    private static final int SECCOMP_FILTER_FLAG_TSYNC = 1;

    /**
     * On both architectures, every function below takes its arguments from integer registers. One
     * signature for all of them saves the JVM from generating code for each.
     */
    private static final FunctionDescriptor SIGNATURE =
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    private final SystemCallFilter filter;

    private Sandbox(SystemCallFilter filter) {
        this.filter = filter;
    }

    /**
     * Makes this process give way to all others when CPU time or memory is scarce, and end together
     * with the thread that started it.
     *
     * @param nice the scheduling priority for all threads, where 19 is the lowest
     * @throws IOException if this system cannot confine a process
     */
    static Sandbox prepare(int nice) throws IOException {
        String platform = System.getProperty("os.name") + " " + System.getProperty("os.arch");
        SystemCallFilter filter =
                switch (platform) {
                    case "Linux amd64" -> SystemCallFilter.AMD64;
                    case "Linux aarch64" -> SystemCallFilter.AARCH64;
                    default -> throw new IOException("this needs Linux on x86-64 or arm64");
                };
        require("prctl", PR_SET_PDEATHSIG, SIGKILL, 0, 0);
        // Each thread has its own priority, and only a process group includes them all.
        require("setpgid", 0, 0, 0, 0);
        if (nice > 0) {
            require("setpriority", PRIO_PGRP, 0, nice, 0);
        }
        try (var score = new FileOutputStream("/proc/self/oom_score_adj")) {
            score.write("1000".getBytes(StandardCharsets.US_ASCII));
        }
        return new Sandbox(filter);
    }

    /**
     * Limits the process's resources and installs the {@link SystemCallFilter} on all its threads.
     * Afterward, it can load no library, and only classes from jars that are already open.
     *
     * @throws IOException if any step fails, in which case the process must end
     */
    void enter() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            limit(arena, RLIMIT_CORE, 0);
            limit(arena, RLIMIT_CPU, MAX_CPU_SECONDS);
            limit(arena, RLIMIT_AS, numberAfter("VmSize:", "self/status") * 1024 + MAX_ADDED_BYTES);
            // This limit counts all of the user's threads, so start from the system's total.
            limit(arena, RLIMIT_NPROC, numberAfter("/", "loadavg") + MAX_ADDED_THREADS);
            require("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0);
            long[] steps = filter.program((int) call("getpid", 0, 0, 0, 0));
            long first = arena.allocateFrom(JAVA_LONG, steps).address();
            long program = arena.allocateFrom(JAVA_LONG, steps.length, first).address();
            long mode = SECCOMP_SET_MODE_FILTER;
            if (call("syscall", filter.seccomp(), mode, SECCOMP_FILTER_FLAG_TSYNC, program) != 0) {
                throw new IOException("the system call seccomp is not permitted");
            }
        }
    }

    /** Lowers a limit, unless it is already lower. */
    private static void limit(Arena arena, int resource, long value) throws IOException {
        var limits = arena.allocate(JAVA_LONG, 2);
        require("getrlimit", resource, limits.address(), 0, 0);
        long current = limits.get(JAVA_LONG, 0);
        long lower = Long.compareUnsigned(current, value) < 0 ? current : value;
        require("setrlimit", resource, arena.allocateFrom(JAVA_LONG, lower, lower).address(), 0, 0);
    }

    private static long numberAfter(String label, String procFile) throws IOException {
        try (var file = new FileInputStream("/proc/" + procFile)) {
            String text = new String(file.readAllBytes(), StandardCharsets.US_ASCII);
            String rest = text.substring(text.indexOf(label) + label.length()).strip();
            return Long.parseLong(rest, 0, rest.indexOf(' '), 10);
        }
    }

    private static void require(String function, long a, long b, long c, long d)
            throws IOException {
        if (call(function, a, b, c, d) != 0) {
            throw new IOException("the system call " + function + " is not permitted");
        }
    }

    private static long call(String function, long a, long b, long c, long d) {
        var linked = new CFunction(function, SIGNATURE, Linker.Option.firstVariadicArg(1));
        return (int) linked.call(a, b, c, d, 0L);
    }
}
