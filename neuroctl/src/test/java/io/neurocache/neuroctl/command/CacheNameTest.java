package io.neurocache.neuroctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheNameTest {
    @ParameterizedTest
    @CsvSource({
        "img/logo.png, img/logo.png, /cache/img/logo.png",
        "http://localhost:8080/cache/img/logo.png, img/logo.png, /cache/img/logo.png",
        "http://shop.example/cache/a, http://shop.example/cache/a, /cache/a",
        "HTTPS://Shop.Example.:443/A?b=C#top, https://shop.example/A?b=C, /A?b=C",
        "http://shop.example:8080, http://shop.example:8080/, /",
        "http://shop.example?a, http://shop.example/?a, /?a",
        "https://shop.example/café 1, https://shop.example/caf%C3%A9%201, /caf%C3%A9%201"
    })
    void urlsAndKeysAreUnderstood(String text, String key, String path) throws IOException {
        CacheName name = CacheName.of(text);
        assertEquals(
                key, (name.isPage() ? name.scheme() + "://" : "") + name.host() + name.target());
        assertEquals(path, name.path());
    }

    @Test
    void aKeyMustBeValidInAUrl() {
        assertThrows(CommandException.class, () -> CacheName.of("a b").path());
        assertThrows(CommandException.class, () -> CacheName.of("").path());
    }
}
