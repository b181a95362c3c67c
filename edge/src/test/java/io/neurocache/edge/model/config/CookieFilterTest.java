package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.KeyFields;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CookieFilterTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # cookie                    | by default | with login-cookies | with pass-cookies
                    currency=eur                | key     | key     | key
                    cart=1                      | counts  | counts  | counts
                    _gid=1                      | counts  | counts  | counts
                    app_in_5f=1                 | counts  | counts  | counts
                    App.In.5f=1                 | counts  | counts  | counts
                    _ga=1                       | removed | removed | removed
                    cmplz_banner-status=a       | removed | removed | removed
                    intercom-session-a=b==      | removed | removed | removed
                    borlabs-cookie={a:1, b:2}   | removed | removed | removed
                    lang=de                     | removed | removed | removed
                    banner=closed               | counts  | removed | removed
                    sidebar=open                | counts  | removed | removed
                    CURRENCY=eur                | counts  | removed | removed
                    vip=1                       | counts  | counts  | removed
                    JSESSIONID=1                | counts  | counts  | removed
                    connect.sid=1               | counts  | counts  | removed
                    __Host-Auth=1               | counts  | counts  | removed
                    remember_me=1               | counts  | counts  | removed
                    nameless                    | counts  | counts  | removed
                    =nameless                   | counts  | counts  | removed
                    _ga=1,app_in_5f=1           | counts  | counts  | removed
                    banner=1 app_in_5f=1        | counts  | counts  | removed
                    currency=eur, app_in_5f=1   | counts  | counts  | counts
                    """)
    void decidesWhichCookiesCount(String cookie, String all, String likely, String none) {
        assertThat(Stream.of(CookieFilter.Others.values()).map(others -> roleOf(cookie, others)))
                .containsExactly(all, likely, none);
    }

    @Test
    void theOrderOfCookiesMattersOnlyIfTheyHaveTheSameName() {
        Fields request =
                Fields.of("Cookie", "currency=usd;; _ga=1", "Cookie", "cart=1;currency=eur");
        assertThat(filter(CookieFilter.Others.ALL).apply(request, _ -> false))
                .isEqualTo(Fields.of("Cookie", "cart=1; currency=usd; currency=eur"));
    }

    private static String roleOf(String cookie, CookieFilter.Others others) {
        CookieFilter filter = filter(others);
        Fields kept =
                filter.apply(Fields.of("Cookie", cookie), Set.of("vip", "_ga", "lang")::contains);
        if (!kept.contains("Cookie")) {
            return "removed";
        }
        return new KeyFields(List.of(), filter.keyed()).removeFrom(kept).contains("Cookie")
                ? "counts"
                : "key";
    }

    private static CookieFilter filter(CookieFilter.Others others) {
        return new CookieFilter(
                List.of(Glob.ofText("currency")),
                List.of(Glob.ofText("{cart,_gid}")),
                List.of(Glob.ofName("app_in_*")),
                List.of(Glob.ofText("lang")),
                others);
    }
}
