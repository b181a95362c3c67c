package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NameKindTest {
    @Test
    void severalPathsAreNotOnePath() {
        assertFlaws(
                NameKind.PATH,
                "LIST",
                "/admin, /login",
                "/admin,/login**",
                "/admin /login",
                "/admin; /login",
                "/admin\u00a0/login",
                "/admin\n/login\n",
                "/admin,",
                "/admin ",
                "admin,login",
                "admin/**,login/**",
                "*.jpg,*.png",
                "*.jpg *.png",
                "/{admin, login}",
                "/{admin ,login}",
                "[/admin]");
    }

    @Test
    void aPathHasNoSyntaxOfOtherServers() {
        assertFlaws(
                NameKind.PATH,
                "IMPOSSIBLE",
                "/users/{id}",
                "/users/{id:[0-9]+}/edit",
                "^/admin",
                "~* \\.(jpg|png)",
                "\\.php$",
                "= /admin",
                "https://example.com/admin",
                "/search?q=*",
                "“/admin”",
                "'/admin'",
                "/admin//users",
                "./admin",
                "/a/../b");
    }

    @Test
    void unusualPathsAreOnlyDoubtful() {
        assertFlaws(
                NameKind.PATH,
                "DOUBTFUL",
                "/admin|/login",
                "/(admin|login)",
                "/admin/.*",
                "/api/.*/edit",
                "/api/.+",
                "/users/\\d",
                "/users/[0-9]+",
                "/users/:id",
                "/users/<id>",
                "/users/[id]",
                "/*.{js}",
                "/My Documents/**",
                "/img/w_100,h_200/**",
                "/l’été",
                "/page#top",
                "example.com/admin",
                "!/admin");
    }

    @Test
    void ordinaryAndEscapedPathsHaveNoFlaw() {
        assertFlaws(
                NameKind.PATH,
                "none",
                "**",
                "/",
                "*.*",
                "*.{css,js}",
                "*.[ch]",
                "/admin{,.*}",
                "/img{,/**}",
                "/{a,{b,c}}/[Aa][!,]",
                "/~alice/**",
                "/.well-known/**",
                "index.php/**",
                "/bücher/**",
                "/a%2C%20/b",
                "/a\\,\\ /b\\|\\.*",
                "/users/\\{id\\}",
                "/cart;jsessionid=*");
    }

    @Test
    void namesHaveNoSeparatorsOrQuotes() {
        for (NameKind kind : new NameKind[] {NameKind.COOKIE, NameKind.PARAMETER}) {
            assertFlaws(kind, "LIST", "a, b", "a,b", "a b", "a;b", "a，b", "{a, b}", "[a,b]");
            assertFlaws(kind, "LIST", "[a]", "[member]", "[auth-token]");
            assertFlaws(kind, "IMPOSSIBLE", "a=1", "“a”", "'a'");
            assertFlaws(kind, "DOUBTFUL", "a|b", "utm_.*", "^utm_", "{a}", "filter[name]", "!a");
            assertFlaws(
                    kind, "none", "{a,b}*", "a\\,b", "a\\|b", "$filter", ".AspNet.Id", "[a-z0-9]");
        }
        assertFlaws(NameKind.PARAMETER, "LIST", "a&b");
        assertFlaws(NameKind.PARAMETER, "DOUBTFUL", "?page");
        assertFlaws(NameKind.PARAMETER, "none", "a+b", "a%20b", "名前");
        assertFlaws(NameKind.COOKIE, "IMPOSSIBLE", "名前");
    }

    @Test
    void methodsAndHeaderNamesAreNotPatterns() {
        assertFlaws(NameKind.METHOD, "LIST", "POST|PUT");
        assertFlaws(NameKind.METHOD, "IMPOSSIBLE", "*", "ANY", "!GET");
        assertFlaws(NameKind.METHOD, "none", "POST", "M-SEARCH", "PURGE");
        assertFlaws(NameKind.HEADER, "LIST", "X-A|X-B");
        assertFlaws(NameKind.HEADER, "IMPOSSIBLE", "X-*", "'X-A'");
        assertFlaws(NameKind.CHANGED_HEADER, "none", "X-*", "+Link");
    }

    @Test
    void aConditionHasOneNameAndOneValue() {
        assertFlaws(NamedPattern.Place.COOKIE, "LIST", "a=1; b=2", "a=1, b=2", "a|b=1;c");
        assertFlaws(NamedPattern.Place.QUERY, "LIST", "a=1&b=2", "a = 1");
        assertFlaws(NamedPattern.Place.HEADER, "IMPOSSIBLE", "A= b", "A={b, c}", "A=“b”");
        assertFlaws(
                NamedPattern.Place.HEADER,
                "DOUBTFUL",
                "A=b|c",
                "A=.*b.*",
                "A=b, c",
                "A=*{b, c}*",
                "A=~b");
        assertFlaws(NamedPattern.Place.HEADER, "none", "A=text/html; q=1", "A=\"b\"", "A=*b c*");
    }

    @Test
    void aListOfTextsIsDoubtful() {
        assertFlaws(NameKind.PAGE_TEXT, "DOUBTFUL", "data-id, nonce", "a|b", "[a,b]");
        assertFlaws(NameKind.PAGE_TEXT, "none", "data-id=\"", "var id", "init(a, ");
    }

    private static void assertFlaws(Flaw.Finder kind, String type, String... texts) {
        assertThat(Stream.of(texts))
                .allSatisfy(text ->
                        assertThat(kind.find(text).map(flaw -> flaw.type().name()).orElse("none"))
                                .as("%s %s", kind, text)
                                .isEqualTo(type));
    }
}
