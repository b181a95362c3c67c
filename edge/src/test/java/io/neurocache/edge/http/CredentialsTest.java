package io.neurocache.edge.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests could carry a credential. */
class CredentialsTest {
    @ParameterizedTest
    @CsvSource({
        "Chrome, Host Connection sec-ch-ua sec-ch-ua-mobile sec-ch-ua-platform Accept Referer",
        "Chrome, Upgrade-Insecure-Requests User-Agent Accept-Encoding Accept-Language Priority",
        "Chrome, Sec-Fetch-Site Sec-Fetch-Mode Sec-Fetch-User Sec-Fetch-Dest"
                + " Sec-Fetch-Storage-Access",
        "Firefox, DNT Sec-GPC TE Alt-Used Origin Pragma Cache-Control If-None-Match",
        "Safari, X-Playback-Session-Id Range If-Range",
        "npm, npm-command npm-auth-type pacote-version pacote-req-type pacote-pkg-id"
                + " pacote-integrity",
        "Maven, Cache-control Cache-store Pragma Expires",
        "Googlebot, From If-Modified-Since",
        "Cloudflare, CF-Ray CF-Connecting-IP CDN-Loop X-Forwarded-For X-Forwarded-Proto",
        "a load balancer, X-Amzn-Trace-Id X-Request-Id traceparent X-Real-IP Via Forwarded"
    })
    void commonHeadersAreNotCredentials(String client, String names) {
        Fields.Builder request = Fields.builder();
        for (String name : names.split(" ", -1)) {
            request.add(name, "1");
        }
        assertNull(Credentials.find(request.build()), client);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Authorization", "X-Plex-Token", "PRIVATE-TOKEN", "Accept-Key", "Sec-Pass"})
    void aHeaderThatNamesASecretIsACredential(String name) {
        assertEquals(name, Credentials.find(Fields.of("Accept", "*/*", name, "1")));
    }

    @Test
    void analyticsCookiesAreNotCredentials() {
        String cookies = "_ga=GA1.1.7; _ga_X1=GS2.1.s17$o1; _pk_id.1.ab=c.d;__gads=ID=1:T=2; ";
        Fields request = Fields.of("Cookie", cookies, "cookie", "CookieConsent={a:1, b:2}");
        assertEquals(Fields.EMPTY, Credentials.withoutHarmlessCookies(request));
    }

    @Test
    void removingHarmlessCookiesPreservesTheRest() {
        assertEquals(
                "a=1;b=\"2\"; c",
                Credentials.withoutHarmlessCookies("_ga=1; a=1;b=\"2\"; _gid=2; c"));
    }

    @ParameterizedTest
    @CsvSource({
        "Authorization, 1, true",
        "X-Session-Token, 1, true",
        "PRIVATE-TOKEN, 1, true",
        "X-Api-Key, 1, true",
        "x-acme-pass, 1, true",
        "X-User, alice, true",
        "X-Authenticated-As, alice, true",
        "X-Acme, Bearer x, true",
        "X-Acme, 4f9a1c27be6d83a05c1e, true",
        "X-Acme, tablet, false",
        "api_key, 1, true",
        "Next-Router-State-Tree, %5B%22a%22%2C%7B%22children%22%3A, false",
        "X-Request-ID, 4f9a1c27be6d83a05c1e, false",
        "User-Agent, curl, false"
    })
    void aHeaderIsALikelyCredentialByItsNameOrItsValue(
            String name, String value, boolean isLikely) {
        assertEquals(isLikely ? name : null, Credentials.find(Fields.of(name, value)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "session=1",
                "_ga=1; session=1",
                "_ga=1 session=1",
                "_ga=1,session=1",
                "_ga=1;\tsession=1",
                "_ga=1; token",
                "_gateway_session=1",
                "=_ga"
            })
    void anyOtherCookieCouldBeACredential(String cookies) {
        Fields request = Fields.of("Cookie", "_ga=1", "cookie", cookies);
        assertEquals("cookie", Credentials.find(Credentials.withoutHarmlessCookies(request)));
    }
}
