package io.neurocache.edge.client.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginRedirectTest {
    private static final int PORT = 8000;

    private static ResponseHead redirect(String location) {
        return new ResponseHead(301, Fields.of("Server", "nginx", "Location", location));
    }

    private static RequestHead request(String scheme, String authority) {
        return new RequestHead("GET", scheme, authority, "/docs", Fields.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "https, shop.example, http://shop.example:8000/docs/, https://shop.example/docs/",
        "https, shop.example, HTTP://Shop.Example:8000, https://shop.example",
        "https, shop.example, http://shop.example:8000?a=b, https://shop.example?a=b",
        "https, shop.example:8443, http://shop.example:8000/a, https://shop.example:8443/a",
        "https, shop.example, http://shop.example:8000//a.example/,"
                + " https://shop.example//a.example/",
        "http, shop.example, http://shop.example:8000/docs/, http://shop.example/docs/",
        "http, shop.example, https://shop.example:8000/docs/, https://shop.example/docs/",
    })
    void replacesThePortOfTheOrigin(
            String scheme, String authority, String location, String expected) {
        ResponseHead corrected =
                OriginRedirect.corrected(request(scheme, authority), redirect(location), PORT);
        assertEquals(redirect(expected), corrected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/docs/",
                "http://shop.example/docs/",
                "http://shop.example:80001/",
                "http://shop.example:8001/docs/",
                "http://other.example:8000/docs/",
                "http://shop.example:8000@other.example/",
                "ftp://shop.example:8000/docs/",
            })
    void keepsOtherRedirects(String location) {
        ResponseHead response = redirect(location);
        assertSame(
                response,
                OriginRedirect.corrected(request("https", "shop.example"), response, PORT));
    }

    /** The same port serves http and https, and the application wants https. */
    @Test
    void keepsThePortThatTheClientUses() {
        ResponseHead response = redirect("https://shop.example:8000/docs");
        assertSame(
                response,
                OriginRedirect.corrected(request("http", "shop.example:8000"), response, PORT));
    }

    @Test
    void keepsRedirectsIfTheOriginDoesNotGetTheHostOfTheClient() {
        ResponseHead response = redirect("http://shop.example:8000/docs/");
        assertSame(response, OriginRedirect.corrected(request("https", ""), response, PORT));
    }
}
