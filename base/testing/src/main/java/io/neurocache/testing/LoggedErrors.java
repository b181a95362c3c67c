package io.neurocache.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.ReflectionSupport;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Fails a test if an error is logged while it runs, unless {@link MayLogError} allows that error. A
 * node survives most of its bugs by logging them, so a test's own assertions can easily miss one.
 * JUnit and jqwik apply this class to all tests automatically.
 *
 * <p>The log does not say which test caused an error. If several tests run concurrently, the one
 * that ends next therefore fails. This class is thread-safe.
 */
public final class LoggedErrors
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                AroundPropertyHook {
    /** Matches errors in both log formats, and Netty's warnings about exceptions from our code. */
    private static final Pattern ERROR =
            Pattern.compile(
                    "^(\\S+ )?ERROR |\"level\":\"ERROR\"|InvariantViolation|A task raised an"
                            + " exception|An exception was thrown by|An exceptionCaught");

    private static final int MAX_REPORTED = 5;
    private static final boolean HAS_LOGBACK =
            ReflectionSupport.tryToLoadClass("ch.qos.logback.classic.Logger")
                    .toOptional()
                    .isPresent();

    private static final List<String> ALLOWED = new CopyOnWriteArrayList<>();
    private static final BlockingQueue<String> UNEXPECTED = new ArrayBlockingQueue<>(MAX_REPORTED);

    /**
     * Examines a log entry. Entries from this JVM arrive automatically, but a test rig that starts
     * another process must pass each line of its log to this method.
     */
    public static void inspect(String entry) {
        if (ERROR.matcher(entry).find() && ALLOWED.stream().noneMatch(entry::contains)) {
            UNEXPECTED.offer(entry);
        }
    }

    /**
     * Checks the log without waiting for the end of the test.
     *
     * @throws AssertionError if an unexpected error has been logged since the previous check
     */
    public static void assertNone() {
        List<String> errors = new ArrayList<>();
        if (UNEXPECTED.drainTo(errors) > 0) {
            throw new AssertionError(
                    "This test, or one that runs beside it, has logged an error:\n"
                            + String.join("\n", errors));
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        begin(context.getRequiredTestClass());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        begin(context.getRequiredTestMethod());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end(context.getRequiredTestMethod());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context.getRequiredTestClass());
    }

    @Override
    public PropertyExecutionResult aroundProperty(
            PropertyLifecycleContext context, PropertyExecutor property) {
        AnnotatedElement[] test = {context.containerClass(), context.targetMethod()};
        begin(test);
        return property.executeAndFinally(() -> end(test));
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    private static void begin(AnnotatedElement... test) {
        if (HAS_LOGBACK) {
            LogTap.install();
        }
        ALLOWED.addAll(allowedBy(test));
    }

    private static void end(AnnotatedElement... test) {
        allowedBy(test).forEach(ALLOWED::remove);
        assertNone();
    }

    private static List<String> allowedBy(AnnotatedElement... test) {
        return Stream.of(test)
                .flatMap(each -> Stream.of(each.getAnnotationsByType(MayLogError.class)))
                .flatMap(allowed -> Stream.of(allowed.value()))
                .toList();
    }

    /**
     * Passes this JVM's warnings and errors to {@link #inspect}. Unlike an appender, a filter also
     * sees the entries of loggers that a simulation has silenced.
     */
    private static final class LogTap extends TurboFilter {
        private static final LogTap INSTANCE = new LogTap();

        /** Installs the filter if it is missing, as it is after a node has reconfigured the log. */
        static synchronized void install() {
            if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
                context.getTurboFilterList().addIfAbsent(INSTANCE);
            }
        }

        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            if (format != null && level.isGreaterOrEqual(Level.WARN) && !isTestClient(logger)) {
                var event = new LoggingEvent(Logger.FQCN, logger, level, format, thrown, arguments);
                inspect(
                        "%s [%s] %s%n%s"
                                .formatted(
                                        level,
                                        event.getThreadName(),
                                        event.getFormattedMessage(),
                                        ThrowableProxyUtil.asString(event.getThrowableProxy())));
            }
            return FilterReply.NEUTRAL;
        }

        /**
         * Returns whether Netty is logging for a test's own client, for example because the node
         * has reset a stream. A node names its event loops, whereas these clients keep Netty's
         * default name.
         */
        private static boolean isTestClient(Logger logger) {
            return logger.getName().startsWith("io.netty.")
                    && Thread.currentThread().getName().startsWith("multiThreadIoEventLoopGroup");
        }
    }
}
