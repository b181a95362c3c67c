package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.CyclicBufferAppender;
import ch.qos.logback.core.spi.BasicSequenceNumberGenerator;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.client.PeerTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

class DiagnosticsApiTest {
    private static final Logger LOG = LoggerFactory.getLogger(DiagnosticsApiTest.class);

    @TempDir Path folder;

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final CyclicBufferAppender<ILoggingEvent> recent = new CyclicBufferAppender<>();

    /** Configures logging like LogSetup, which tests do not use. */
    @BeforeEach
    void keepRecentEvents() {
        context.setSequenceNumberGenerator(new BasicSequenceNumberGenerator());
        recent.setContext(context);
        recent.setName("recent");
        recent.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recent);
    }

    @AfterEach
    void restore() {
        context.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender(recent);
        context.setSequenceNumberGenerator(null);
    }

    private static String text(Record reply) {
        return AdminJson.write(reply);
    }

    @Test
    void linesSortByTimeEvenOnWholeSeconds() {
        for (long millis : List.of(1_000L, 1_001L)) {
            var event =
                    new LoggingEvent("", context.getLogger("a"), Level.INFO, "tick", null, null);
            event.setTimeStamp(millis);
            recent.doAppend(event);
        }

        List<String> lines =
                new DiagnosticsApi(folder, PeerTransport.TCP).logs(7, 0, Level.INFO).lines();

        assertEquals(
                List.of(
                        "1970-01-01T00:00:01.000Z INFO  n7 a tick",
                        "1970-01-01T00:00:01.001Z INFO  n7 a tick"),
                lines.stream().filter(line -> line.endsWith(" tick")).sorted().toList());
    }

    @Test
    void logsAreSelectedByNumberAndLevel() throws IOException {
        DiagnosticsApi api = new DiagnosticsApi(folder, PeerTransport.TCP);
        LOG.info("first\nforged");
        LOG.warn("second", new IOException("the cause"));
        String all = text(api.logs(7, 0, Level.INFO));
        assertThat(all).contains(" INFO  n7 DiagnosticsApiTest first forged\"");
        assertThat(all).contains("second java.io.IOException: the cause");

        assertThat(text(api.logs(7, 0, Level.WARN))).doesNotContain("first");
        long last = AdminJson.read(all, JsonNode.class).get("last").asLong();
        assertThat(text(api.logs(7, last, Level.INFO))).doesNotContain("second");
        // A sequence number that is too high must come from an earlier process.
        assertThat(text(api.logs(7, last + 1000, Level.INFO))).contains("second");
    }

    @Test
    void theHostIsDescribed() throws IOException {
        JsonNode host =
                AdminJson.read(
                        text(new DiagnosticsApi(folder, PeerTransport.TCP).host()), JsonNode.class);
        for (String name : new String[] {"time_ms", "open_files", "max_files", "disk_free_bytes"}) {
            assertTrue(host.path(name).asLong() > 0, name);
        }
        assertEquals("tcp", host.path("peer_transport").asString());
        assertEquals("{\"time_ms\":1}", text(new AdminReply.Host(1, null, null, null, null, null)));
    }
}
