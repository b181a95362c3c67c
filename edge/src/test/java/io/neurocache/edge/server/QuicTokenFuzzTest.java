package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.neurocache.testing.ParserLimits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a QUIC address validation token is accepted only if it is unchanged. The input
 * determines the length of the token and which of its bits are flipped, so the result does not
 * depend on the random signing key.
 */
@Tag("long")
final class QuicTokenFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 16);
    private static final InetSocketAddress CLIENT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 4433);

    /** The clock is fixed at 255 ms, so flipping a low bit of the issue time backdates a token. */
    private static final QuicTokens TOKENS =
            new QuicTokens(() -> 255_000_000, new SecureRandom(), (_, _) -> false);

    private static final byte[] ISSUED = issue();

    private static byte[] issue() {
        ByteBuf token = Unpooled.buffer();
        assertThat(TOKENS.writeToken(token, Unpooled.wrappedBuffer(new byte[12]), CLIENT)).isTrue();
        return ByteBufUtil.getBytes(token);
    }

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("an unchanged token", new byte[ISSUED.length]),
                named("a truncated token", new byte[ISSUED.length - 1]),
                named("an extended token", new byte[ISSUED.length + 1]),
                named("an unknown key", flipAt(0)),
                named("an earlier issue time", flipAt(Long.BYTES)),
                named("another connection ID", flipAt(ISSUED.length - 1)));
    }

    private static byte[] flipAt(int index) {
        byte[] flips = new byte[ISSUED.length];
        flips[index] = 1;
        return flips;
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        byte[] token = Arrays.copyOf(ISSUED, input.length);
        for (int i = 0; i < token.length; i++) {
            token[i] ^= input[i];
        }
        LIMITS.check(
                input.length,
                () ->
                        assertThat(TOKENS.validateToken(Unpooled.wrappedBuffer(token), CLIENT) >= 0)
                                .as("the token is accepted")
                                .isEqualTo(Arrays.equals(token, ISSUED)));
    }
}
