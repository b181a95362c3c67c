package io.neurocache.neurod;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.internal.logging.InternalLoggerFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class ChannelAddressFilterTest {
    private static final String NAME = "io.netty.example";

    @ParameterizedTest
    @CsvSource({"203.0.113.77, 203.0.113.x", "2001:db8:a:b::77, 2001:db8:a::x"})
    void nettysWarningsNameOnlyTheNetwork(String address, String shortened) {
        var channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(InetAddress.ofLiteral(address), 50_000);
                    }
                };
        var logger = (Logger) LoggerFactory.getLogger(NAME);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.setAdditive(false);
        logger.addAppender(lines);
        var filter = new ChannelAddressFilter();
        logger.getLoggerContext().addTurboFilter(filter);
        try {
            InternalLoggerFactory.getInstance(NAME).warn("{} TLS handshake failed", channel);
        } finally {
            logger.getLoggerContext().getTurboFilterList().remove(filter);
            logger.detachAppender(lines);
            channel.finishAndReleaseAll();
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .endsWith("R:" + shortened + "] TLS handshake failed");
    }
}
