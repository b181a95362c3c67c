package io.neurocache.edge.handler.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

final class AccessTokenTest {
    private static final String SECRET = "AbCdEfGhIjKlMnOpQrStUvWxYz0123456789-_";

    @Test
    void matchesOnlyTheExactSecret() {
        AccessToken token = AccessToken.of(SECRET);

        assertNotNull(new AccessTokens(token).find(SECRET));
        assertNull(new AccessTokens(token).find(""));
        assertNull(new AccessTokens(token).find(SECRET + "a"));
        assertNull(new AccessTokens(token).find(SECRET.substring(1)));
        assertNull(new AccessTokens(token).find("x".repeat(100_000)));
    }

    @Test
    void rejectsShortSecretsAndInvalidCharacters() {
        assertThrows(IllegalArgumentException.class, () -> AccessToken.of("short"));
        assertThrows(IllegalArgumentException.class, () -> AccessToken.of("a".repeat(513)));
        assertThrows(IllegalArgumentException.class, () -> AccessToken.of(SECRET + " "));
        assertThrows(IllegalArgumentException.class, () -> AccessToken.of(SECRET + "é"));
    }

    @Test
    void toStringHidesTheSecret() {
        assertEquals("AccessToken[hidden]", AccessToken.of(SECRET).toString());
        assertEquals(AccessToken.of(SECRET), AccessToken.of(SECRET));
        assertEquals(AccessToken.of(SECRET).hashCode(), AccessToken.of(SECRET).hashCode());
    }
}
