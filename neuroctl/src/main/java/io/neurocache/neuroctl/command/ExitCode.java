package io.neurocache.neuroctl.command;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The exit codes of {@code neuroctl}. The numbers must not change, because scripts rely on them.
 */
public enum ExitCode {
    OK(0, "success"),
    FAILED(1, "failure"),
    USAGE(2, "invalid usage, or confirmation not given"),
    NOT_FOUND(3, "not found"),
    TRY_LATER(4, "temporary failure: try again later"),
    UNAUTHORIZED(5, "unauthorized"),
    CAS_FAILED(6, "unexpected current value (cas, put --if-absent)"),
    UNHEALTHY(7, "unhealthy (status --check, doctor)"),
    PENDING(8, "pending: some nodes may still serve old content or accept a revoked token"),
    // By convention, these codes are 128 plus the signal number. The JVM itself exits with 130 on
    // SIGINT.
    INTERRUPTED(130, "interrupted"),
    BROKEN_PIPE(141, "stdout closed by its reader");

    public final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    public static String table() {
        return Stream.of(values())
                .map(each -> "  %-4d %s\n".formatted(each.number, each.meaning))
                .collect(Collectors.joining());
    }
}
