package io.neurocache.neuroctl.command;

/** The exit codes of {@code neuroctl}; scripts rely on them. */
public final class ExitCode {
    /** Success. */
    public static final int OK = 0;

    /** Permanent failure: an invalid key or request, a server error, or a file. */
    public static final int FAILED = 1;

    /** Wrong usage, or not confirmed. */
    public static final int USAGE = 2;

    /** The key, object, member or context does not exist. */
    public static final int NOT_FOUND = 3;

    /** Temporary failure: unreachable, no leader, timeout or overloaded. */
    public static final int TRY_LATER = 4;

    /** Missing or invalid credentials. */
    public static final int UNAUTHORIZED = 5;

    /** The current value is not the expected one. */
    public static final int CAS_FAILED = 6;

    /** The cluster is not healthy. */
    public static final int UNHEALTHY = 7;

    /** The change is committed, but some nodes may still serve the old content. */
    public static final int PENDING = 8;

    /** The reader closed stdout: 128 plus the number of SIGPIPE. */
    public static final int BROKEN_PIPE = 141;

    private ExitCode() {}
}
