package io.neurocache.neurod.common.config;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Thrown if the daemon cannot start or has to stop, with the next step as a hint. */
public final class StartException extends Exception {
    private final String hint;

    public StartException(String message, String hint) {
        this(message, hint, null);
    }

    public StartException(String message, String hint, @Nullable Throwable cause) {
        super(message, cause);
        this.hint = hint;
    }

    public String hint() {
        return hint;
    }

    public interface Step<T> {
        T run() throws IOException;
    }

    /** Runs a step. If it fails, the message is the problem, followed by the reason. */
    public static <T> T attempt(String problem, String hint, Step<T> step) throws StartException {
        try {
            return step.run();
        } catch (IOException e) {
            throw of(problem, hint, e);
        }
    }

    public static StartException of(String problem, String hint, IOException e) {
        return new StartException(problem + ": " + reason(e), hint, e);
    }

    /** Describes an I/O error, because the JDK's message is often only the file name. */
    public static String reason(IOException e) {
        return switch (e) {
            case AccessDeniedException denied -> "permission denied (" + denied.getFile() + ")";
            case NoSuchFileException missing -> "no such file (" + missing.getFile() + ")";
            case FileAlreadyExistsException other -> "not a directory (" + other.getFile() + ")";
            case FileSystemException failure when failure.getReason() != null ->
                    failure.getReason() + " (" + failure.getFile() + ")";
            default -> String.valueOf(e.getMessage());
        };
    }
}
