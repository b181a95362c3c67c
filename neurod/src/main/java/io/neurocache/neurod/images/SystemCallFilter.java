package io.neurocache.neurod.images;

import java.util.stream.LongStream;

/**
 * The seccomp filters that let a process compute, and use its standard streams, but nothing else.
 *
 * <p>Every call that is not listed fails with ENOSYS, which makes the C library fall back from
 * {@code clone3}, whose arguments a filter cannot see, to {@code clone}. That includes the calls of
 * the x32 ABI, which have other numbers. A call for another architecture ends the process.
 */
enum SystemCallFilter {
    AMD64(0xC000003E, 317),
    AARCH64(0xC00000B7, 277);

    // The instructions of classic BPF, and the verdicts of a filter.
    private static final int LOAD = 0x20;
    private static final int AND = 0x54;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;
    private static final int ALLOW = 0x7FFF0000;
    private static final int FAIL_WITH_ENOSYS = 0x00050026;
    private static final int KILL_PROCESS = 0x80000000;

    // The offsets in struct seccomp_data. The kernel ignores the upper half of the arguments below.
    private static final int NUMBER = 0;
    private static final int ARCHITECTURE = 4;
    private static final int FIRST_ARGUMENT = 16;

    private static final int STANDARD_OUTPUT = 1;
    private static final int CLONE_THREAD = 0x00010000;
    private static final int CLONE_NAMESPACES = 0x7E020000;

    private final int architecture;
    private final int seccomp;

    /** The system calls that the JVM and libvips need once they have started. */
    private enum Call {
        READ(0, 63),
        PREAD64(17, 67),
        LSEEK(8, 62),
        WRITE(1, 64),

        BRK(12, 214),
        MADVISE(28, 233),
        MMAP(9, 222),
        MPROTECT(10, 226),
        MREMAP(25, 216),
        MUNMAP(11, 215),

        CLONE(56, 220),
        FUTEX(202, 98),
        GETPID(39, 172),
        GETTID(186, 178),
        RSEQ(334, 293),
        SCHED_GETAFFINITY(204, 123),
        SCHED_YIELD(24, 124),
        SET_ROBUST_LIST(273, 99),

        RESTART_SYSCALL(219, 128),
        RT_SIGACTION(13, 134),
        RT_SIGPROCMASK(14, 135),
        RT_SIGRETURN(15, 139),
        TGKILL(234, 131),

        CLOCK_GETTIME(228, 113),
        CLOCK_NANOSLEEP(230, 115),
        GETRANDOM(318, 278),
        GETTIMEOFDAY(96, 169),
        NANOSLEEP(35, 101),

        EXIT(60, 93),
        EXIT_GROUP(231, 94);

        final int amd64;
        final int aarch64;

        Call(int amd64, int aarch64) {
            this.amd64 = amd64;
            this.aarch64 = aarch64;
        }
    }

    SystemCallFilter(int architecture, int seccomp) {
        this.architecture = architecture;
        this.seccomp = seccomp;
    }

    /** Returns the number of the system call that installs a filter. */
    long seccomp() {
        return seccomp;
    }

    /** Returns the filter for the process with the given ID, as an array of struct sock_filter. */
    long[] program(int pid) {
        LongStream.Builder program = LongStream.builder();
        program.add(step(LOAD, ARCHITECTURE));
        program.add(skipIf(architecture, 1));
        program.add(step(RETURN, KILL_PROCESS));
        program.add(step(LOAD, NUMBER));
        for (Call call : Call.values()) {
            long[] verdict = verdict(call, pid);
            program.add(skipUnless(this == AMD64 ? call.amd64 : call.aarch64, verdict.length));
            for (long step : verdict) {
                program.add(step);
            }
        }
        return program.add(step(RETURN, FAIL_WITH_ENOSYS)).build().toArray();
    }

    private static long[] verdict(Call call, int pid) {
        return switch (call) {
            case WRITE -> allowIf(~0, STANDARD_OUTPUT);
            case CLONE -> allowIf(CLONE_THREAD | CLONE_NAMESPACES, CLONE_THREAD);
            // The process may signal itself, which is how abort() works.
            case TGKILL -> allowIf(~0, pid);
            default -> new long[] {step(RETURN, ALLOW)};
        };
    }

    /** Allows a call if the given bits of its first argument have the given value. */
    private static long[] allowIf(int bits, int value) {
        return new long[] {
            step(LOAD, FIRST_ARGUMENT),
            step(AND, bits),
            skipUnless(value, 1),
            step(RETURN, ALLOW),
            step(RETURN, FAIL_WITH_ENOSYS)
        };
    }

    private static long skipIf(int value, int steps) {
        return step(JUMP_IF_EQUAL, value) | (long) steps << 16;
    }

    private static long skipUnless(int value, int steps) {
        return step(JUMP_IF_EQUAL, value) | (long) steps << 24;
    }

    private static long step(int code, int operand) {
        return code | (long) operand << 32;
    }
}
