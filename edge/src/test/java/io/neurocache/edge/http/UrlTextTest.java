package io.neurocache.edge.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlTextTest {
    @ParameterizedTest
    @CsvSource({
        "/a?v=1&token=abc&x, /a?v=1&token=REDACTED&x",
        "/a?reset_TOKEN=a;b&b=1, /a?reset_TOKEN=REDACTED&b=1",
        "/a?%74oken=abc, /a?%74oken=REDACTED",
        "/a?licenseKey=abc&user[pwd]=d, /a?licenseKey=REDACTED&user[pwd]=REDACTED",
        "/a?X-Amz-Credential=abc, /a?X-Amz-Credential=REDACTED",
        "/a;jsessionid=abc/b;x=1?key=d, /a;jsessionid=REDACTED/b;x=1?key=REDACTED",
        "/a?b=1;token=abc, /a?b=REDACTED",
        "/a?next=%2Fb%3Ftoken%3Dabc, /a?next=REDACTED",
        "/a?t=3f2504e0-4f89-11d3-9a0c-0305e82c3301, /a?t=REDACTED",
        "/a?9b2f6c1d7e3a4f58, /a?REDACTED",
        "https://example.com/#access_token=abc, https://example.com/#access_token=REDACTED",
        "https://ann:abc@example.com/a@b, https://REDACTED@example.com/a@b",
        "/a?url=https://ann:abc@example.com/b&c=1, /a?url=https://REDACTED@example.com/b&c=1",
        "/a?url=ftp%3A%2F%2Fann%3Aabc%40host, /a?url=REDACTED",
        "/a?url=/b?c=ftp://ann:abc@host, /a?url=/b?c=ftp://REDACTED@host",
        "/a?url=ftp://ann:a%2Fb@host, /a?url=ftp://REDACTED@host",
        "/a?ftp://ann:abc@host/?b=1, /a?ftp://REDACTED@host/?b=1",
        "http://a:b&c@host/ftp://d:e@host, http://REDACTED@host/ftp://REDACTED@host",
    })
    void secretsAreHidden(String url, String shown) {
        assertEquals(shown, UrlText.of(url));
        assertEquals(shown, UrlText.of(shown));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "?",
                "/a?url=https://example.com&to=ann@example.com",
                "/a?url=https%3A%2F%2Fexample.com%2F%40ann",
                "/a?keyword=design&author=ann&zipcode=12345&token=",
                "/a?utm_campaign=spring_sale_2026_newsletter&q=password",
                "/app.9b2f6c1d7e3a4f58.js?v=9b2f6c1d7e3a4f58",
                "https://example.com/@ann?to=ann@example.com",
                "https://example.com?to=ann@example.com"
            })
    void leavesOtherUrlsUnchanged(String url) {
        assertSame(url, UrlText.of(url));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/film/expires=1&signature=HEX/0.ts",
                "https://a.example/expires=1&amp;signature=HEX",
                "/film/expires%3D1%26signature%3DHEX/0.ts"
            })
    void hidesTheSignatureOfAFolderToken(String url) {
        assertEquals(
                url.replace("HEX", "REDACTED"), UrlText.of(url.replace("HEX", "a".repeat(64))));
    }
}
