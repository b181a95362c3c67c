package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** Tests the log's format and levels with the properties set by {@link Logging}. */
final class LogSetupTest {

    private static String logged(Map<String, String> properties, String logger, String message) {
        return logged(properties, logger, message, null);
    }

    private static String logged(
            Map<String, String> properties,
            String logger,
            String message,
            @Nullable Throwable cause) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream originalErr = System.err;
        System.setErr(new PrintStream(bytes, true, UTF_8));
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(MDC.getMDCAdapter());
        try {
            var settings = new Properties();
            settings.putAll(properties);
            LogSetup.apply(context, settings);
            context.getLogger(logger).info(message, cause);
        } finally {
            context.stop();
            System.setErr(originalErr);
        }
        return bytes.toString(UTF_8);
    }

    @Test
    void aLineHasTimeLevelNodeComponentAndMessage() {
        String line = logged(Map.of(LogSetup.NODE, "7"), "io.neurocache.edge.Edge", "listening");

        assertTrue(
                line.matches(
                        "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z INFO  n7 Edge"
                                + " listening\n"),
                line);
    }

    @Test
    void logbackFindsTheSetupAndNoFileThatWouldNeedTheXmlParser() {
        assertThat(ServiceLoader.load(Configurator.class))
                .hasAtLeastOneElementOfType(LogSetup.class);
        assertThat(LogSetup.class.getResource("/logback.xml")).isNull();
    }

    @Test
    void aStackTraceFollowsItsLine() {
        assertThat(logged(Map.of(), "io.neurocache.Edge", "failed", new IllegalStateException("x")))
                .contains(" Edge failed\njava.lang.IllegalStateException: x\n\tat ")
                .endsWith("\n");
    }

    @Test
    void aMessageCannotStartANewLine() {
        String line = logged(Map.of(), "io.neurocache.edge.Edge", "key a\n2026 ERROR\u001b[31m");

        assertEquals(1, line.lines().count(), line);
        assertThat(line).doesNotContain("\u001b");
    }

    @Test
    void jsonFormatWritesOneObjectPerLine() {
        String line =
                logged(
                        Map.of(LogSetup.NODE, "7", LogSetup.FORMAT, "json"),
                        "io.neurocache.edge.Edge",
                        "say \"hi\"\n");

        assertEquals(1, line.lines().count(), line);
        assertThat(line).startsWith("{").endsWith("}\n");
        assertThat(line).contains("\"formattedMessage\":\"say \\\"hi\\\"\\n\"");
        assertThat(line).contains("\"node\":\"7\"");
        assertThat(line).contains("\"level\":\"INFO\"");
    }

    @Test
    void usesTheConfiguredLevel() {
        Map<String, String> quiet = Map.of(LogSetup.LEVEL, "WARN");

        assertEquals("", logged(quiet, "io.neurocache.edge.Edge", "hello"));
    }

    @Test
    void librariesLogOnlyWarningsAndErrors() {
        Map<String, String> loud = Map.of(LogSetup.LEVEL, "TRACE");

        assertEquals("", logged(loud, "io.netty.handler.Anything", "frame"));
    }
}
