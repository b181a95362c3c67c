package io.neurocache.edge.cache.response;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.response.BodySender.BodyPart;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.store.BodyReader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when a sender stops reading from its source. */
class BodySenderTest {
    private final List<String> events = new ArrayList<>();
    private BodySender sender;
    private int chunksLeftInTurn;
    private boolean isWritable = true;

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

    @Test
    void compressionWaitsForTheClientsTurnAndForItsConnection() {
        var loop = new EmbeddedChannel().eventLoop();
        Exchange exchange =
                fake(
                        Exchange.class,
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "isWritable" -> isWritable;
                                    case "eventLoop" -> loop;
                                    case "visitor" -> Visitor.none("https");
                                    case "writeBody" -> ((ByteBuf) arguments[0]).release();
                                    case "spendTurn" -> {
                                        int before = events.size();
                                        ((Runnable) arguments[0]).run();
                                        chunksLeftInTurn -= events.size() - before;
                                        yield chunksLeftInTurn > 0;
                                    }
                                    default -> null;
                                });
        var allowance = new OriginAllowance(fake(EdgeClock.class, (_, _, _) -> 0L));
        sender =
                new BodySender(
                        exchange,
                        allowance,
                        zeros(),
                        BodyPart.whole(1 << 20),
                        "",
                        () -> Fields.EMPTY);
        sender.compress();

        sender.progress();
        assertThat(events).isEmpty();

        chunksLeftInTurn = 2;
        sender.writable();
        sender.progress();
        assertThat(events).containsExactly("read", "read");

        chunksLeftInTurn = 2;
        isWritable = false;
        sender.progress();
        assertThat(events).hasSize(2);
        sender.closed(false);
    }

    /** Returns a body of 1 MiB that records each read. */
    private BodyReader zeros() {
        return fake(
                BodyReader.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "available" -> 1L << 20;
                            case "state" -> BodyReader.State.COMPLETE;
                            case "isLoading" -> false;
                            case "read" -> {
                                events.add("read");
                                yield Unpooled.wrappedBuffer(new byte[(int) arguments[1]]);
                            }
                            default -> null;
                        });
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
