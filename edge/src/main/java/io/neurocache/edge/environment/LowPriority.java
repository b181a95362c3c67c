package io.neurocache.edge.environment;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Lowers the priority of the current thread. Java's own thread priorities have no effect on Linux.
 */
final class LowPriority {
    private static final int PRIO_PROCESS = 0;
    private static final int CURRENT_THREAD = 0;
    private static final int NICE = 10;

    private LowPriority() {}

    /** Gives the thread about a tenth of the weight of others. Has no effect except on Linux. */
    // The signature of setpriority is that of POSIX.
    @SuppressWarnings("restricted")
    static void apply() {
        // Elsewhere the call is for the whole process.
        if (!System.getProperty("os.name").equals("Linux")) {
            return;
        }
        Linker linker = Linker.nativeLinker();
        MethodHandle setPriority =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("setpriority"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT));
        try {
            var _ = (int) setPriority.invokeExact(PRIO_PROCESS, CURRENT_THREAD, NICE);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            // The signature of the handle declares Throwable, but C functions throw nothing.
            throw new IllegalStateException(e);
        }
    }
}
