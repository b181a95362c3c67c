package io.neurocache.predict.replay;

import java.io.Console;
import java.io.PrintStream;
import java.util.function.Consumer;

/** A line on the terminal that says what is being done; nothing elsewhere. Safe from any thread. */
public record ProgressLine(PrintStream err) implements Consumer<String> {
    private static final String CLEAR = "\r\033[K";

    /** Replaces the line; an empty text removes it. */
    @Override
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again if there is no terminal.
    public synchronized void accept(String text) {
        Console console = System.console();
        if (console != null && console.isTerminal()) {
            err.print(CLEAR + text);
            err.flush();
        }
    }
}
