package io.neurocache.edge.cache.response;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.response.BodySender.BodyPart;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.BodyReader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a sender leaves its source alone once a write has closed the exchange. */
class BodySenderTest {
    private final List<String> events = new ArrayList<>();
    private BodySender sender;

    @Test
    void nothingIsReadAfterADelimiterClosesTheExchange() {
        send(List.of(new BodyPart("--first", 0, 1), new BodyPart("--second", 2, 1)));

        assertThat(events).containsExactly("--first", "release");
    }

    @Test
    void noTrailersAreComputedAfterTheLastDelimiterClosesTheExchange() {
        send(List.of());

        assertThat(events).containsExactly("--last--", "release");
    }

    /** Sends the parts to an exchange that closes during its first write. */
    private void send(List<BodyPart> parts) {
        Exchange exchange =
                fake(
                        Exchange.class,
                        (_, method, arguments) -> {
                            if (method.getName().equals("isWritable")) {
                                return true;
                            }
                            assertThat(method.getName()).isEqualTo("writeBody");
                            ByteBuf data = (ByteBuf) arguments[0];
                            events.add(data.toString(US_ASCII));
                            data.release();
                            sender.closed(false);
                            return null;
                        });
        BodyReader source =
                fake(
                        BodyReader.class,
                        (_, method, _) -> {
                            assertThat(events)
                                    .as("events before %s", method.getName())
                                    .doesNotContain("release");
                            events.add(method.getName());
                            return null;
                        });
        var allowance = new OriginAllowance(fake(EdgeClock.class, (_, _, _) -> 0L));
        sender =
                new BodySender(
                        exchange,
                        allowance,
                        source,
                        parts,
                        "--last--",
                        () -> {
                            events.add("trailers");
                            return Fields.EMPTY;
                        });
        sender.progress();
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
