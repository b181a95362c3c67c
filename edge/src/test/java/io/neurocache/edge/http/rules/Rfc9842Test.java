package io.neurocache.edge.http.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.Fields;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RFC 9842: compression dictionary transport")
class Rfc9842Test {
    private static final byte[] HASH = new byte[32];
    private static final String AVAILABLE;

    static {
        HASH[7] = 9;
        HASH[31] = 1;
        AVAILABLE = ":" + Base64.getEncoder().encodeToString(HASH) + ":";
    }

    @ParameterizedTest
    @CsvSource({
        "/assets/app.3f2a1.js, /assets/app.*.js",
        "/assets/index-DiwrgTda.js, /assets/index-*.js",
        "/assets/index-C-x_9aBc.css, /assets/index-*.css",
        "/static/js/main.8e0d62a0.chunk.js, /static/js/main.*.chunk.js",
        "/_next/static/chunks/4bd1b696-18f1a0e2c5d4b3a2.js, /_next/static/chunks/4bd1b696-*.js",
        "/_next/static/chunks/main-app-1a2b3c4d5e6f7a8b.js, /_next/static/chunks/main-app-*.js",
        "/chunk-ABCDEFGH.mjs, /chunk-*.mjs",
        "/s/base.27e20196a850.min.css, /s/base.*.min.css",
        "/app-0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef.wasm, /app-*.wasm",
        "/js/jquery.min.js?ver=3.7.1, /js/jquery.min.js?*",
    })
    void versionsOfAFileShareAPattern(String path, String pattern) {
        assertEquals(pattern, DictionaryRules.pattern("https://shop.example" + path));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://a.example/app.js",
                "https://a.example/jquery-ui.min.js",
                "https://a.example/user-settings.js",
                "https://a.example/3f2a1b9c.js",
                "https://a.example/app.3f2a1.html",
                "https://a.example/index.php?v=1",
                "https://a.example/?app.3f2a1.js",
                "https://a.example/a*/app.3f2a1.js",
                "https://a.example/a:b/app.3f2a1.js",
                "http://a.example/app.3f2a1.js",
                "app.3f2a1.js",
            })
    void unversionedNamesHaveNoPattern(String key) {
        assertNull(DictionaryRules.pattern(key));
    }

    @ParameterizedTest
    @CsvSource({
        "/assets/index-B4x9QmZk.js, true",
        "/assets/index-_5aZhNPC.css, true",
        "/main-app-1a2b3c4d5e6f7a8b.js, true",
        "/css/1a2b3c4d5e6f7a8b.css, true",
        "/main.8e0d62a0.chunk.mjs, true",
        "/assets/index-D4x-9Qmk.js, true",
        "/app.abcdef12.js, true",
        "/bootstrap5.min.js, false",
        "/sweetalert2.js, false",
        "/html2canvas.js, false",
        "/myScript2.js, false",
        "/dashboardV2.js, false",
        "/Style2024.css, false",
        "/jquery-ui-1.js, false",
        "/app-Page-v12.js, false",
        "/app.8e0d62a.js, false",
        "/post-14952.css, false",
        "/report-20260114.js, false",
        "/report_20260114.js, false",
        "/page-step_123.js, false",
        "/use-DarkMode.js, false",
        "/8e0d62a0/app.js, false",
        "/index-B4x9QmZk.html, false",
        "/index-B4x9QmZk.js.map, false",
    })
    void aHashMixesEightLettersAndDigits(String path, boolean hasHash) {
        assertEquals(hasHash, DictionaryRules.hasHash(path));
    }

    private static long offered(String... changes) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "Accept-Encoding",
                                "gzip, br, dcb, dcz",
                                "Available-Dictionary",
                                AVAILABLE,
                                "Sec-Fetch-Site",
                                "same-origin"));
        Fields.Builder fields = Fields.of(lines.toArray(String[]::new)).toBuilder();
        for (int i = 0; i < changes.length; i += 2) {
            fields.set(changes[i], changes[i + 1]);
        }
        return DictionaryRules.offered(fields.build());
    }

    @Test
    void usesADictionaryForDirectSameSiteRequests() {
        assertEquals(9, offered());
        assertEquals(DictionaryRules.id(HASH), offered());
        assertNotEquals(DictionaryRules.NONE, offered("Accept-Encoding", "dcb"));
    }

    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
        "Via, 1.1 proxy",
        "CDN-Loop, cdn",
        "Accept-Encoding, 'gzip, br'",
        "Accept-Encoding, '*'",
        "Available-Dictionary, '::'",
        "Available-Dictionary, ':'",
        "Available-Dictionary, ':AAAA:'",
        "Available-Dictionary, ':not base64:'",
    })
    void usesNoDictionaryForOtherRequests(String name, String value) {
        assertEquals(DictionaryRules.NONE, offered(name, value));
    }
}
