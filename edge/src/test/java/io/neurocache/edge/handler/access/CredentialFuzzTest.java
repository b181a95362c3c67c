package io.neurocache.edge.handler.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.testing.ParserLimits;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.Crypt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Presents a header value as a bearer token, as a password and as a session cookie. The value must
 * grant access if and only if it is a correctly formatted, valid credential.
 */
@Tag("long")
final class CredentialFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(1 << 20, 16 << 10);
    private static final int MAX_CHARS = 8 << 10;
    private static final String SECRET = "correct-horse-battery-staple";
    private static final AccessToken TOKEN = AccessToken.of(SECRET);
    private static final Map<String, String> USERS =
            Map.of("ali", Crypt.crypt("open:now", "$5$rounds=1000$salt"));
    private static final String LOGIN = Base64.getEncoder().encodeToString(bytes("ali:open:now"));
    private static final byte[] SIGNING_KEY = new byte[32];
    private static final String COOKIE_NAME = SessionCookie.PREFIX + "8080=";
    private static final String COOKIE = cookie();

    @AutoClose private final PasswordCheck passwords = new PasswordCheck(EdgeEnvironment.real());
    private final AccessControl access =
            new AccessControl(new AccessTokens(TOKEN), false, InstantSource.fixed(Instant.EPOCH));

    CredentialFuzzTest() {
        access.sessions().replaceKeys(List.of(SIGNING_KEY));
    }

    /** Signs a cookie with a fixed session ID, because a real session's ID is partly random. */
    private static String cookie() {
        long id = 1L << 40;
        byte[] signature = Sha256.hmac(SIGNING_KEY, bytes("cookie " + TOKEN.hash() + " " + id));
        return "%s%.16s-%016x-%s"
                .formatted(COOKIE_NAME, TOKEN.hash(), id, HexFormat.of().formatHex(signature));
    }

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("a token", bytes("Bearer " + SECRET)),
                named("a wrong token", bytes("bearer " + SECRET + "s")),
                named("a password", bytes("BASIC  " + LOGIN)),
                named("a wrong password", bytes("Basic " + LOGIN + "AA==")),
                named("an unknown user", bytes("Basic Z" + LOGIN.substring(1))),
                named("a session", bytes("a=b; " + COOKIE + "; c=d")),
                named("an extended session", bytes(COOKIE.replace("-0000", "-7000"))),
                named("a session ID that overflows", bytes(COOKIE.replace("-0000", "-8000"))));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String value = Tokens.trim(FuzzInputs.text(input, MAX_CHARS));
        // The decoders reject a message with any other value.
        if (Tokens.isFieldValue(value)) {
            LIMITS.check(value.length(), () -> check(value));
        }
    }

    private void check(String value) {
        assertThat(grantsAccess("Authorization", value))
                .as("is accepted as a token")
                .isEqualTo(value.matches("(?i:bearer) [ \t]*" + SECRET));

        var result = new CompletableFuture<PasswordCheck.Result>();
        var _ = passwords.check(USERS, value, "client", result::complete);
        assertThat(result.join() == PasswordCheck.Result.PASSED)
                .as("is accepted as a password")
                .isEqualTo(value.matches("(?i:basic) [ \t]*" + LOGIN));

        String session =
                Stream.of(value.split(";", -1))
                        .map(String::trim)
                        .filter(cookie -> cookie.startsWith(COOKIE_NAME))
                        .findFirst()
                        .orElse("");
        assertThat(grantsAccess("Cookie", value))
                .as("is accepted as a session")
                .isEqualTo(session.equals(COOKIE));
    }

    private boolean grantsAccess(String name, String value) {
        var request =
                new RequestHead("GET", "https", "localhost:8080", "/ui/", Fields.of(name, value));
        return access.scopeOf(request) != null;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
