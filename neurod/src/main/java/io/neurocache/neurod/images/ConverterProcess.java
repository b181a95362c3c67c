package io.neurocache.neurod.images;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.config.Units;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of one {@link ConverterMain} process.
 *
 * <p>A thread of its own starts the process and uses its pipes, because those calls have no
 * timeout. The kernel kills the process when that thread ends, and so also when the node dies.
 *
 * <p>Any thread may call {@link #close}. The other methods are for one thread at a time.
 */
final class ConverterProcess implements AutoCloseable {
    /** What follows the length of the first box in an AVIF file. */
    private static final byte[] AVIF_TYPE = "ftypavif".getBytes(US_ASCII);

    /**
     * Makes the JVM start quickly, reserve little memory, write no files, and keep its messages out
     * of the replies.
     */
    private static final String JVM_OPTIONS =
            """
            -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CICompilerCount=1 -Xms8m -Xmx96m
            -XX:CompressedClassSpaceSize=16m -XX:ReservedCodeCacheSize=16m -XX:-UsePerfData
            -XX:+DisableAttachMechanism -XX:+ExitOnOutOfMemoryError -XX:+SuppressFatalErrorMessage
            -XX:-CreateCoredumpOnCrash -XX:+DisplayVMOutputToStderr -Xlog:disable -Xrs
            --enable-native-access=ALL-UNNAMED
            """;

    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("image-converter").daemon().factory());

    private final CompletableFuture<Process> process = new CompletableFuture<>();
    private final AtomicBoolean isIdle = new AtomicBoolean();
    private final String site;
    private final Duration timeout;
    private @Nullable Future<?> idleTimer;
    private Duration cpuTime = Duration.ZERO;
    private volatile boolean hasSeenDamage;

    /**
     * Prepares a process without starting it.
     *
     * @param site the only site whose images it may get
     * @param timeout how long the start and each conversion may take
     */
    ConverterProcess(String site, Duration timeout) {
        this.site = site;
        this.timeout = timeout;
    }

    /** Returns the command that runs a class with the node's JVM, but without its options. */
    static List<String> command(Class<?> main, String argument) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        // A class from an AOT cache may not know its own jar, so the whole class path is passed on.
        String classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator));
        return Stream.of(
                        List.of(java),
                        List.of(JVM_OPTIONS.split("\\s+")),
                        List.of("-cp", classPath, main.getName(), argument))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Starts the process, and waits until it is confined.
     *
     * @throws IOException with a message for the operator, if it cannot convert images
     */
    void start(List<String> command) throws IOException, InterruptedException {
        var builder =
                new ProcessBuilder(command)
                        .directory(new File("/"))
                        .redirectError(Redirect.DISCARD);
        builder.environment().clear();
        if (!command.stream().allMatch(Tokens::isAscii)) {
            // The JVM would not find its files in the default locale.
            builder.environment().put("LC_ALL", "C.UTF-8");
        }
        String problem =
                await(() -> {
                    process.complete(builder.start());
                    return replies().readUTF();
                });
        if (!problem.isEmpty()) {
            throw new IOException(Tokens.printable(problem));
        }
    }

    /**
     * Returns an image's smaller AVIF copy, or no bytes if there is none.
     *
     * @throws IOException if the process has ended, takes too long or sends an invalid reply
     */
    byte[] convert(byte[] original) throws IOException, InterruptedException {
        return await(() -> {
            var requests = new DataOutputStream(process.join().getOutputStream());
            requests.writeInt(original.length);
            requests.write(original);
            requests.flush();
            return readCopy(original.length);
        });
    }

    private byte[] readCopy(int originalLength) throws IOException {
        int length = replies().readInt();
        if (length == ConverterMain.NO_GAIN || length == ConverterMain.DAMAGED) {
            hasSeenDamage = length == ConverterMain.DAMAGED;
            return new byte[0];
        }
        int typeEnd = Integer.BYTES + AVIF_TYPE.length;
        if (length < typeEnd || length >= originalLength) {
            throw new IOException("the converter has announced an invalid length");
        }
        byte[] copy = new byte[length];
        replies().readFully(copy);
        if (!Arrays.equals(copy, Integer.BYTES, typeEnd, AVIF_TYPE, 0, AVIF_TYPE.length)) {
            throw new IOException("the converter has sent something other than AVIF");
        }
        return copy;
    }

    private DataInputStream replies() {
        return new DataInputStream(process.join().getInputStream());
    }

    private <T> T await(Callable<T> task) throws IOException, InterruptedException {
        try {
            return thread.submit(task).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the converter has not replied within " + Units.formatDuration(timeout), e);
        } catch (RejectedExecutionException | CancellationException e) {
            throw new IOException("the converter has been closed", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause && !(cause instanceof EOFException)
                    ? cause
                    : new IOException("the converter has ended unexpectedly", e);
        }
    }

    /**
     * Returns the CPU time that the process has used since the last call, according to the kernel.
     *
     * @param estimate the result if the process no longer exists
     */
    Duration takeCpuTime(Duration estimate) {
        Duration before = cpuTime;
        cpuTime =
                (process.isDone()
                                ? process.join().info().totalCpuDuration()
                                : Optional.<Duration>empty())
                        .filter(total -> total.compareTo(before) >= 0)
                        .orElse(before.plus(estimate));
        return cpuTime.minus(before);
    }

    /** Lets the process wait for another image, and closes it if none comes in time. */
    void release(Duration maxIdle) {
        // Each image can count on two thirds of the CPU time that the process may use.
        if (hasSeenDamage || cpuTime.toSeconds() >= Sandbox.MAX_CPU_SECONDS / 3) {
            close();
            return;
        }
        isIdle.set(true);
        try {
            idleTimer = thread.schedule(this::closeIfIdle, maxIdle.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException alreadyClosed) {
            isIdle.set(false);
        }
    }

    private void closeIfIdle() {
        if (isIdle.getAndSet(false)) {
            close();
        }
    }

    /** Returns whether a released process can convert an image of this site, and reserves it. */
    boolean acquire(String wantedSite) {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
        return isIdle.getAndSet(false) && site.equals(wantedSite) && process.join().isAlive();
    }

    /** Kills the process, now or as soon as it exists, which also ends any call that waits. */
    @Override
    public void close() {
        // Unlike the Process, its handle does not close the pipes, which could block.
        var _ = process.thenAccept(started -> started.toHandle().destroyForcibly());
        for (Runnable waiting : thread.shutdownNow()) {
            ((Future<?>) waiting).cancel(false);
        }
    }
}
