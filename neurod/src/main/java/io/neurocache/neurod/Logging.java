package io.neurocache.neurod;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.common.config.LogSettings;
import org.slf4j.LoggerFactory;

/**
 * Configures the log. {@code logback.xml} reads the operator's settings from system properties.
 * Logback loads it when the first logger is created, and again here if that was earlier.
 */
final class Logging {
    /** The system properties used in {@code logback.xml}. */
    static final String LEVEL = "neuro.log.level";

    static final String FORMAT = "neuro.log.format";
    static final String NODE = "neuro.node";

    /** The name of the node's id in {@code logback.xml}. */
    private static final String NODE_IN_CONTEXT = "node";

    private static final String ROOT_PACKAGE = "io.neurocache.";

    private Logging() {}

    static void start(LogSettings settings, int node) {
        System.setProperty(LEVEL, settings.level().name());
        System.setProperty(FORMAT, Units.label(settings.format()));
        System.setProperty(NODE, Integer.toString(node));
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            if (!Integer.toString(node).equals(context.getProperty(NODE_IN_CONTEXT))) {
                configureAgain(context);
            }
            settings.components()
                    .forEach((component, level) ->
                            context.getLogger(ROOT_PACKAGE + component)
                                    .setLevel(Level.toLevel(level.name())));
        }
    }

    /** A certificate was checked together with the settings, and its code has a logger. */
    private static void configureAgain(LoggerContext context) {
        context.reset();
        try {
            new ContextInitializer(context).autoConfig();
        } catch (JoranException e) {
            throw new IllegalStateException("the packaged logback.xml is not valid", e);
        }
    }
}
