package io.neurocache.neurod.images;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.neurocache.base.CFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A process that enters the {@link Sandbox}, and then prints the error number of each system call
 * that it is given. Each call runs on a thread that existed before, with all arguments zero except
 * the first.
 */
final class SandboxProbe {
    private SandboxProbe() {}

    /** Runs the probe. The argument is a list such as {@code 39:0,62:1}. */
    static void main(String[] arguments) throws IOException {
        var syscall =
                new CFunction(
                        "syscall",
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1),
                        Linker.Option.captureCallState("errno"));
        MemorySegment errno = Arena.global().allocate(Linker.Option.captureStateLayout());
        try (ExecutorService older = Executors.newSingleThreadExecutor()) {
            CompletableFuture.runAsync(() -> {}, older).join();
            Sandbox.prepare(/* nice= */ 0).enter();
            var results = new StringBuilder();
            for (String call : arguments[0].split(",", -1)) {
                String[] parts = call.split(":", 2);
                Object[] values = {
                    errno, Long.valueOf(parts[0]), Long.valueOf(parts[1]), 0L, 0L, 0L, 0L
                };
                long result = CompletableFuture.supplyAsync(() -> syscall.call(values), older).join();
                results.append(result == -1 ? errno.get(JAVA_INT, 0) : 0).append(' ');
            }
            System.out.println(results);
            // Stay until the test has looked at this process.
            System.in.readAllBytes();
        }
    }
}
