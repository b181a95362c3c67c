package io.neurocache.neurod;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.read.CyclicBufferAppender;
import ch.qos.logback.core.spi.BasicSequenceNumberGenerator;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import io.neurocache.neurod.admin.LogLines;
import java.util.Properties;

/**
 * Makes Logback write one line per event to standard error. Logback finds this class as a service
 * when the first logger is created. An XML file and a pattern would do the same, but would load 600
 * more classes into every node.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** The system properties that hold the operator's settings. */
    static final String LEVEL = "neuro.log.level";

    static final String FORMAT = "neuro.log.format";
    static final String NODE = "neuro.node";

    /** The context property that holds the node ID, which the JSON format includes. */
    static final String NODE_IN_CONTEXT = "node";

    private static final int RECENT_EVENTS = 1000;

    /** Leaves the work to Logback if a test or another program has its own configuration file. */
    @Override
    public ExecutionStatus configure(LoggerContext logback) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || LogSetup.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE)
                        != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        apply(logback, System.getProperties());
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    static void apply(LoggerContext logback, Properties settings) {
        String node = settings.getProperty(NODE, "0");
        logback.getStatusManager().add(new NopStatusListener());
        logback.putProperty(NODE_IN_CONTEXT, node);
        logback.setSequenceNumberGenerator(new BasicSequenceNumberGenerator());

        var console = new ConsoleAppender<ILoggingEvent>();
        console.setTarget("System.err");
        Encoder<ILoggingEvent> encoder =
                "json".equals(settings.getProperty(FORMAT))
                        ? json()
                        : plain(Integer.parseInt(node));
        encoder.setContext(logback);
        encoder.start();
        console.setEncoder(encoder);
        attach(logback, "console", console);
        var recent = new CyclicBufferAppender<ILoggingEvent>();
        recent.setMaxSize(RECENT_EVENTS);
        attach(logback, LogLines.RECENT, recent);

        // Libraries log only warnings and errors, because Netty's debug output is very verbose.
        logback.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        logback.getLogger("io.neurocache")
                .setLevel(Level.toLevel(settings.getProperty(LEVEL), Level.INFO));
        // Netty warns about clients that disconnect before their TLS session is closed, and about
        // hosts that have only a loopback interface. Both are harmless.
        logback.getLogger("io.netty.handler.ssl.SslHandler").setLevel(Level.ERROR);
        logback.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    }

    private static Encoder<ILoggingEvent> json() {
        var encoder = new JsonEncoder();
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithSequenceNumber(false);
        return encoder;
    }

    private static Encoder<ILoggingEvent> plain(int node) {
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setLayout(
                new LayoutBase<>() {
                    @Override
                    public String doLayout(ILoggingEvent event) {
                        return LogLines.of(node, event, event.getFormattedMessage())
                                + "\n"
                                + ThrowableProxyUtil.asString(event.getThrowableProxy());
                    }
                });
        return encoder;
    }

    private static void attach(
            LoggerContext logback, String name, Appender<ILoggingEvent> appender) {
        appender.setContext(logback);
        appender.setName(name);
        appender.start();
        logback.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }
}
