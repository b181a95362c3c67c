package io.neurocache.neurod.cluster.join;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.testing.ParserLimits;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a valid invitation survives a round trip, and that errors never reveal a token. */
@Tag("long")
final class InvitationFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 1 << 10);
    private static final String TOKEN = "nc1-0123456789abcdefghijklmnopqrstuvwxyz-_ABCDE";

    static Stream<Named<byte[]>> seeds() {
        return Stream.of("edge-1.example:7000", "[::1]:65535", "[[a]]:1", "10.0.0.1:0", "a b")
                .map(server -> named(server, (TOKEN + "@" + server).getBytes(ISO_8859_1)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        LIMITS.check(input.length, () -> check(new String(input, ISO_8859_1)));
    }

    private static void check(String text) {
        Invitation invitation;
        try {
            invitation = Invitation.parse(text);
        } catch (IllegalArgumentException invalid) {
            // An error may quote the address, into which the fuzzer may have copied the token.
            if (text.lastIndexOf(TOKEN) == 0) {
                assertThat(invalid).hasMessageNotContaining(TOKEN);
            }
            return;
        }
        assertThat(Invitation.parse(invitation.text())).isEqualTo(invitation);
        // The token's last character may differ, because two of its bits are unused.
        assertThat(invitation.text()).startsWith(text.substring(0, TOKEN.length() - 1));
        assertThat(text)
                .contains(invitation.server().host())
                .endsWith(Integer.toString(invitation.server().port()));
    }
}
