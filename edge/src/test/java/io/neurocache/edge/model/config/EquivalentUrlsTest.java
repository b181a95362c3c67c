package io.neurocache.edge.model.config;

import static io.neurocache.testing.LinearTime.assertLinear;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.NamedPattern.Place;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests whether equivalent forms of a request are possible, literal or certain matches for a rule.
 */
final class EquivalentUrlsTest {
    /** Returns a rule that both restricts and shares, so that all match levels are relevant. */
    private static Rule rule(String path, Conditions conditions) {
        return new Rule(Glob.of(path), conditions, Rule.Source.NONE)
                .with(RouteKey.PREFETCH, Prefetch.OFF)
                .with(RouteKey.TTL, Duration.ofHours(1));
    }

    private static Match match(Rule rule, String method, String target, String... fields) {
        return rule.match(
                "example.com",
                UrlPath.of(target),
                new RequestHead(method, "https", "example.com", target, Fields.of(fields)),
                null);
    }

    @ParameterizedTest
    @CsvSource({"/login%C2%A0", "/a/..%C2%A0/login", "/login%c2%85./", "/login\u00c2\u00a0"})
    void someServersTrimTheWhiteSpaceOfUnicode(String target) {
        assertEquals(Match.POSSIBLE, match(rule("/login", Conditions.NONE), "GET", target));
    }

    @Test
    void someServersIgnoreRawWhiteSpaceAtTheEnd() {
        assertEquals(
                Match.POSSIBLE,
                match(rule("/login", Conditions.NONE), "GET", "/login\u00a0\u0085"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /admin/**          | /admin/users                 | CERTAIN
                    /admin/**          | /%61dmin/a%2Fb;c.            | CERTAIN
                    /admin/**          | /ADMIN/users                 | POSSIBLE
                    /admin/**          | /adm%C4%B1n/users            | POSSIBLE
                    /admin/**          | /admin                       | POSSIBLE
                    /admin/**          | /admin;x/users               | POSSIBLE
                    /admin/**          | /admin%3Bx/users             | POSSIBLE
                    /admin/**          | /;/admin/users               | POSSIBLE
                    /admin/**          | /;%2Fpublic/admin/users      | POSSIBLE
                    /admin/**          | /admin\\users                | POSSIBLE
                    /admin/**          | /%5Cadmin%5cusers            | POSSIBLE
                    /admin/**          | /admin./users                | POSSIBLE
                    /admin/**          | /admin%20%09/users           | POSSIBLE
                    /admin/**          | /%2561dmin/users             | POSSIBLE
                    /admin/**          | /%u0061dmin/users            | POSSIBLE
                    /admin/**          | //host/admin/users           | POSSIBLE
                    /admin/**          | /Index.php/admin/users       | POSSIBLE
                    /admin/**          | /img/%252e%252e/admin/users  | POSSIBLE
                    /admin/**          | /img/..%20/admin/users       | POSSIBLE
                    /admin/**          | /admin%2Fusers               | LITERAL
                    /admin/**          | /administration              | NONE
                    /admin/**          | /a;b/admin/%C3%A9%2520.      | NONE
                    /admin/**          | /a?/admin/                   | NONE
                    /login             | /login/                      | POSSIBLE
                    /login             | /login%00.css                | POSSIBLE
                    /login             | /login%3Fx                   | POSSIBLE
                    /login             | /login%23x                   | POSSIBLE
                    /login             | /login/x                     | POSSIBLE
                    /login/            | /login                       | POSSIBLE
                    /café              | /CAF%C3%89                   | POSSIBLE
                    /café              | /caf\u00c3\u00a9             | LITERAL
                    /café              | /caf%C3\u00a9                | LITERAL
                    /café              | /caf\u00e9                   | POSSIBLE
                    /key               | /%E2%84%AAey                 | POSSIBLE
                    /[!a-zA-Z]ey       | /%E2%84%AAey                 | CERTAIN
                    /*/settings        | /a%2Fb/settings              | POSSIBLE
                    **/xmlrpc.php      | /blog/xmlrpc.php/x.css       | POSSIBLE
                    *.config           | /web.config::$DATA           | POSSIBLE
                    *.css              | /a/b%20c.css                 | CERTAIN
                    *.css              | /cart;.css                   | LITERAL
                    *.css              | /cart%3F.css                 | LITERAL
                    *.css              | /cart.php/a.css              | LITERAL
                    /remote.php/dav/** | /remote.php/dav/a            | CERTAIN
                    /public/**         | /public/%252e%252e/admin     | LITERAL
                    /public/**         | //public/admin               | LITERAL
                    """)
    void pathMatchIsCertainOnlyIfUnambiguous(String pattern, String target, Match expected) {
        assertEquals(expected, match(rule(pattern, Conditions.NONE), "GET", target));
    }

    @Test
    void overlyAmbiguousPathMatchesEveryRestriction() {
        String target = "/" + "a".repeat(4000) + "/b%2Fc/d\\e/f%2541/g;h/i./j%3Fk";

        assertEquals(Match.POSSIBLE, match(rule("/admin", Conditions.NONE), "GET", target));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    COOKIE | session*        | a=b; session_id=2; c=d         | CERTAIN
                    COOKIE | session*        | session                        | CERTAIN
                    COOKIE | session*        | a=b;session2=                  | CERTAIN
                    COOKIE | session*        | a=session; xsession=1; =session | NONE
                    COOKIE | session*        | ' ; ;'                         | NONE
                    COOKIE | session*        | SESSION=1                      | POSSIBLE
                    COOKIE | session*        | a=b, session=1                 | POSSIBLE
                    COOKIE | session*        | a=b;\tsession=1                | POSSIBLE
                    COOKIE | session         | a=b session=1                  | POSSIBLE
                    COOKIE | session         | a=b; \302\240session=1         | POSSIBLE
                    COOKIE | session         | session\205=1                  | POSSIBLE
                    COOKIE | session         | session =1                     | POSSIBLE
                    COOKIE | session         | %73ession[a]=1                 | POSSIBLE
                    COOKIE | comment_author* | comment.author_1=a             | POSSIBLE
                    COOKIE | comment_author* | comment[author_1=a             | POSSIBLE
                    COOKIE | comment_author* | comment author_1=a             | POSSIBLE
                    COOKIE | beta=1          | a=b; beta=1                    | CERTAIN
                    COOKIE | beta=1          | beta=1; Beta=2                 | LITERAL
                    COOKIE | beta=1          | beta="%31"                     | POSSIBLE
                    COOKIE | beta=1          | beta=                          | NONE
                    COOKIE | beta=*/x        | beta=a/b/x                     | CERTAIN
                    COOKIE | *=1             | b=1                            | CERTAIN
                    QUERY  | preview         | preview                        | CERTAIN
                    QUERY  | preview         | x=preview                      | NONE
                    QUERY  | preview         | %70review=1                    | POSSIBLE
                    QUERY  | preview         | +preview%00x=1                 | POSSIBLE
                    QUERY  | preview         | preview%5B%5D=1                | POSSIBLE
                    QUERY  | preview         | a=1;preview=1                  | POSSIBLE
                    QUERY  | v=2             | v=1&v=2                        | LITERAL
                    QUERY  | v=2             | v=22                           | NONE
                    QUERY  | v=a b           | v=A+b                          | POSSIBLE
                    HEADER | x-role          | X-Role:a                       | CERTAIN
                    HEADER | X-Role=*Bot*    | x-role:a (Bot/1.0)             | CERTAIN
                    HEADER | X-Role=Bot*     | X-Role:a (Bot/1.0)             | NONE
                    HEADER | X-Role          | Accept:a                       | NONE
                    HEADER | X-Role          | X_Role:a                       | POSSIBLE
                    HEADER | X-Role=admin    | X-Role:guest, Admin            | POSSIBLE
                    HEADER | X-Role=guest    | X-Role:guest:X-Role:admin      | LITERAL
                    """)
    void nameValueMatchIsCertainOnlyIfUnambiguous(
            Place place, String pattern, String sent, Match expected) {
        Rule rule = rule("**", Conditions.of(place, pattern));

        assertEquals(
                expected,
                switch (place) {
                    case COOKIE -> match(rule, "GET", "/", "cookie", "z=1", "Cookie", sent);
                    case QUERY -> match(rule, "GET", "/?" + sent);
                    case HEADER -> match(rule, "GET", "/", sent.split(":", -1));
                });
        assertEquals(Match.NONE, match(rule, "GET", "/" + sent.replace(' ', '+')));
    }

    @Test
    void matchesMethodVariantsAndOverrides() {
        Rule get = rule("**", Conditions.ofMethods(List.of("GET")));

        assertEquals(Match.CERTAIN, match(get, "HEAD", "/"));
        assertEquals(Match.NONE, match(get, "POST", "/"));
        assertEquals(Match.POSSIBLE, match(get, "get", "/"));
        assertEquals(Match.POSSIBLE, match(get, "POST", "/?_method=GET"));
        assertEquals(Match.POSSIBLE, match(get, "POST", "/", "x_http_method_override", "GET"));
        assertEquals(Match.LITERAL, match(get, "GET", "/", "X-HTTP-Method", "DELETE"));
    }

    @Test
    void allConditionsMustHold() {
        Rule rule =
                rule(
                        "/a",
                        Conditions.ofMethods(List.of("GET")).and(Conditions.of(Place.COOKIE, "a")));

        assertEquals(Match.CERTAIN, match(rule, "GET", "/a", "Cookie", "a=1"));
        assertEquals(Match.POSSIBLE, match(rule, "GET", "/A", "Cookie", "a=1"));
        assertEquals(Match.NONE, match(rule, "POST", "/a", "Cookie", "a=1"));
        assertEquals(Match.NONE, match(rule, "GET", "/a", "Cookie", "b=1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "=x", "a*", "a=a{"})
    void rejectsAMalformedHeaderCondition(String text) {
        assertThrows(IllegalArgumentException.class, () -> Conditions.of(Place.HEADER, text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a", "/", ";", "a.", "/a./", "%20", ".%20", "%2F", "%25", "\\", "%C3%A9", ".php",
                "/a.php/", "::$", "a=&", ",", "a[", "+"
            })
    @Tag("long")
    void matchingTakesLinearTime(String piece) {
        List<Rule> rules =
                List.of(
                        rule("**/{admin,user}*/**/*.é", Conditions.NONE),
                        rule("**", Conditions.of(Place.QUERY, "*a*=*b")),
                        rule("**", Conditions.of(Place.COOKIE, "*a*=*b")),
                        rule("**", Conditions.of(Place.HEADER, "Cookie=*b")));
        assertLinear(
                piece,
                8000,
                size -> piece.repeat(size / piece.length()) + "%41",
                text ->
                        rules.forEach(rule ->
                                match(rule, "GET", "/" + text + "?" + text, "Cookie", text)));
    }
}
