package io.neurocache.predict.replay;

import java.io.Console;
import java.io.PrintStream;
import java.util.function.Consumer;

/** A line on the terminal that says what is being done; nothing elsewhere. Safe from any thread. */
public final class ProgressLine implements Consumer<String> {
    private static final String CLEAR = "\r\033[K";

    private final PrintStream err;
    private final boolean isShown;

    // JDK 25 returns null again if there is no terminal.
    @SuppressWarnings("SystemConsoleNull")
    public ProgressLine(PrintStream err) {
        this.err = err;
        Console console = System.console();
        isShown = console != null && console.isTerminal();
    }

    /** Replaces the line; an empty text removes it. */
    @Override
    public synchronized void accept(String text) {
        if (isShown) {
            err.print(CLEAR + text);
            err.flush();
        }
    }
}
