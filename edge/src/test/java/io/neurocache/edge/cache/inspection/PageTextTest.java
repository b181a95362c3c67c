package io.neurocache.edge.cache.inspection;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.PrecedingText;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which differences between two renders are harmless, and how the others are named. */
class PageTextTest {
    /** This is 1,799,490,600 in Unix time. */
    private static final Instant FIRST = Instant.parse("2027-01-09T10:30:00Z");

    private static final Instant SECOND = Instant.parse("2027-01-09T11:07:20Z");

    private static PageText text(String html, Instant now, String headers, String... accepted) {
        return new PageText(
                html,
                Fields.ofLines(headers.lines().map(line -> line + "\r\n").collect(joining())),
                Stream.of(accepted).map(PrecedingText::parse).toList(),
                now.toEpochMilli());
    }

    private static boolean match(PageText one, PageText other) {
        return !Collections.disjoint(one.hashes(), other.hashes());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | /task?id=1&amp;1799490598          | /task?id=1&amp;1799492841
                    true  | {"now":1799490600123}              | {"now":1799492840987}
                    true  | 2027-01-09T10:30:01.25+00:00       | 2027-01-09T11:07:19.5+00:00
                    true  | Sat, 09 Jan 2027 16:00:00 IST      | Sat, 09 Jan 2027 16:37:20 IST
                    true  | It is now 5:30 am                  | It is now 6:07 am
                    true  | We open at 10:30                   | We open at 10:30
                    true  | 1799490600, edited at 10:30:00     | 1799492840, edited at 10:30:00
                    true  | Page: <b>9ms</b>                   | Page: <b>112ms</b>
                    true  | took <b>0.0412</b> seconds         | took <b>1.3</b> seconds
                    true  | {"wgBackendResponseTime":12}       | {"wgBackendResponseTime":7}
                    false | Sale ends at 1799590600            | Sale ends at 1799592840
                    false | Your slot: 14:30                   | Your slot: 9:07
                    false | 2026-05-01 10:30:00                | 2026-05-01 11:07:20
                    false | Reserved for 540 seconds           | Reserved for 539 seconds
                    false | {"deliveryTime":3}                 | {"deliveryTime":9}
                    false | chat.join("a81f12ms")              | chat.join("a81f77ms")
                    false | /baskets/48211                     | /baskets/48212
                    false | <meta name=csrf-token content=abc> | <meta name=csrf-token content=abd>
                    false | <script nonce="0123456789">        | <script nonce="9876543210">
                    false | a b                                | a  b
                    """)
    void onlyTheTimeAndTheDurationMayDiffer(boolean isHarmless, String one, String other) {
        assertThat(match(text(one, FIRST, ""), text(other, SECOND, ""))).isEqualTo(isHarmless);
    }

    @Test
    void aTimeThatIsAlsoTheGuestsCookieCounts() {
        PageText one = text("guest=1799490600123", FIRST, "Set-Cookie: id=1799490600123");
        PageText other = text("guest=1799492840456", SECOND, "Set-Cookie: id=1799492840456");
        assertThat(match(one, other)).isFalse();
    }

    @Test
    void theOriginsClockDecidesWhichTimeIsCurrent() {
        PageText late = text("at 1799490600", SECOND, "Date: Sat, 09 Jan 2027 10:30:00 GMT");
        assertThat(match(late, text("at 1799492840", SECOND, ""))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | <script nonce="@"> | Content-Security-Policy: script-src 'nonce-@'
                    true  | <script nonce="@"> | Content-Security-Policy-Report-Only: script-src 'nonce-@'
                    true  | <meta http-equiv="Content-Security-Policy" content="script-src 'nonce-@'"><a nonce=@> | A: b
                    true  | Text               | Set-Cookie: id=@
                    true  | Text               | X-Request-Id: @
                    false | <p>'nonce-@'       | A: b
                    false | Text               | Set-Cookie: XSRF-TOKEN=@
                    false | Text               | X-CSRF-Token: @
                    false | Text               | X-Basket: 7f3a9c1e5b2d@
                    false | Text               | X-Customer: @
                    false | Text               | X-Ref: @
                    false | Text               | X-Auth: guest:@
                    false | Text               | Link: </cart?sid=@>; rel=next
                    false | Text               | Refresh: 600; url=/p?sid=@
                    false | Text               | X-Session-Time: @
                    false | Text               | X-Cache-User: @
                    true  | Text               | NeuroCache-Inspection: @
                    true  | Text               | Cache-Status: @
                    true  | Text               | X-Kong-Proxy-Latency: @
                    true  | Text               | X-Server-Name: @
                    true  | Text               | X-Runtime: @
                    true  | Text               | X-Nextjs-Cache: @
                    true  | Text               | X-RateLimit-Remaining: @
                    true  | Text               | X-Backend: @
                    true  | Text               | Keep-Alive: max=@
                    true  | Text               | Content-Length: @
                    true  | Text               | X-Request-Id: 7f3a9c1e5b2d@
                    true  | Text               | X-Amz-Apigw-Id: 7f3a9c1e5b2d@
                    true  | Text               | Traceresponse: 7f3a9c1e5b2d@
                    true  | Text               | CF-Ray: 7f3a9c1e5b2d@-FRA
                    true  | Text               | ETag: W/"7f3a9c1e5b2d@"
                    true  | Text               | Report-To: {"url":"/r?s=7f3a9c1e5b2d@"}
                    false | Text               | `Set-Cookie: id=@\nLink: </a;id=@>`
                    false | <script nonce="@"> | `Set-Cookie: id=@\nContent-Security-Policy: script-src 'nonce-@'`
                    """)
    void theHeadersShowWhetherAValueIsHarmless(boolean isHarmless, String html, String headers) {
        List<PageText> renders =
                Stream.of("+Zx/CvbN4mA=", "aB3xY9kLm2Qw")
                        .map(value ->
                                text(
                                        html.replace("@", value.replace("+", "&#43;")),
                                        FIRST,
                                        headers.replace("@", value)))
                        .toList();
        assertThat(match(renders.getFirst(), renders.getLast())).isEqualTo(isHarmless);
    }

    @Test
    void headersMayComeInAnyOrderAndCase() {
        assertThat(match(text("Text", FIRST, "A: 1\nB: 2"), text("Text", FIRST, "b: 2\na: 1")))
                .isTrue();
    }

    @Test
    void aHeaderThatDiffersIsNamedAndCanBeAccepted() {
        PageText one = text("Text", FIRST, "A: 1\nX-Worker: 17");
        PageText other = text("Text", FIRST, "A: 1\nX-Worker: 4");
        assertThat(Differences.between(one, other))
                .isEqualTo(new Difference(List.of("x-worker"), /* canBeIgnored= */ true));

        PageText with = text("Text", FIRST, "X-Worker: 17, busy", "X-Worker");
        assertThat(match(with, text("Text", FIRST, "", "X-Worker"))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | data-id     | <a data-id="@">
                    true  | data-id="   | <a data-id = '@'><b title=@>
                    true  | name form   | <form name="form-@">
                    true  | csrf value  | <input name="_csrf" value="@">
                    false | id          | <a data-id="@">
                    false | data-id     | <a data-idx="@">
                    false | data-id     | <a data-id="1" title="@">
                    false | data-id     | <a data-id="">@
                    """)
    void anEntryAcceptsTheValueAfterItsWords(boolean isAccepted, String entry, String html) {
        PageText one = text(html.replace("@", "_I8aiye%2BSUo.Is="), FIRST, "", entry);
        PageText other = text(html.replace("@", "JAJ4esBgM14"), FIRST, "", entry);
        assertThat(match(one, other)).isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource({"_csrf, true", "JSESSIONID, false"})
    void noEntryAcceptsTheGuestsSession(String cookie, boolean isAccepted) {
        List<PageText> renders =
                Stream.of("0123456789ab", "ba9876543210")
                        .map(id ->
                                text("id=" + id, FIRST, "Set-Cookie: " + cookie + "=" + id, "id"))
                        .toList();
        assertThat(match(renders.getFirst(), renders.getLast())).isEqualTo(isAccepted);
        assertThat(Differences.between(renders.getFirst(), renders.getLast()).canBeIgnored())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | csrfToken                        | a:1,\tcsrfToken: '@', <body hx-headers='{"x-csrf-token": "@"}'>
                    true  | name csrf-token content,name form | <meta name="csrf-token" content="@"><form charset="UTF-8" name="form-#">
                    true  | a href baskets                   | <a href="/baskets/#">
                    true  | Request ID b                     | Request ID: <b>@</b>
                    true  | Request code                     | `Request\n<code>@</code>`
                    true  | h1                               | <h1>#</h1>
                    false | p class tip                      | <p class="tip">@ #</p>
                    false |                                  | @
                    """)
    void aDifferenceIsNamedByTheWordsBeforeIt(boolean canBeIgnored, String texts, String html) {
        PageText one =
                text(
                        html.replace("@", "JAJ4es&#43;BgM14")
                                .replace("#\"", "48211\"")
                                .replace("#<", "48211<"),
                        FIRST,
                        "");
        PageText other = text(html.replace("@", "JA8aiyeSUoIs").replace("#", "48307"), FIRST, "");
        List<String> expected = texts == null ? List.of() : List.of(texts.split(",", -1));
        assertThat(Differences.between(one, other))
                .isEqualTo(new Difference(expected, canBeIgnored));
    }

    @ParameterizedTest
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ValueSource(strings = {"id-", "id=", "1 ", "1:", "-", "\\", "<meta nonce-", "id=--------1 "})
    void noTextTakesQuadraticTime(String part) {
        String html = part.repeat(300_000 / part.length());
        PageText one = text(html + " <a b=1>", FIRST, "", "id");
        PageText other = text(html + " <a b=2>", FIRST, "", "id");
        assertThat(Differences.between(one, other).first()).endsWith("b");
    }
}
