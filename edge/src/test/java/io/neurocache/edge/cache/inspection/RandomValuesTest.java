package io.neurocache.edge.cache.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.config.PrecedingText;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which parts of a page count as random values. In each page, @ stands for a value. */
class RandomValuesTest {
    private static final String VALUE = "9f8a7b6c5d4e3f2a1b0c";

    private static RandomValues in(String page, String... accepted) {
        return RandomValues.in(
                page.replace("@", VALUE),
                Fields.EMPTY,
                "/",
                Stream.of(accepted).map(PrecedingText::parse).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123456789abcdef",
                "4719284410937756",
                "qzkwmvbtrxhjdnps",
                "KqZwMvBtRxHjDnPs",
                "550e8400-e29b-41d4-a716-446655440000",
                "deadbeef-face-cafe-abba-decadefacade",
                "Zm9v+YmFy/cXV4+MTIz",
                "Zm9vQk1\\/YmFyQk1\\u002BcXV4",
                "Zm9vQk1%2FYmFyQk1&#43;cXV4",
                "/socket/session-0123456789abcdef/poll"
            })
    void anyKindOfSessionIsFound(String value) {
        assertThat(in("<script>join('" + value + "')</script>").hashes()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123456789abcde",
                "2027-01-04T18:34:05.123456Z",
                "1799000000.1234567",
                "/2026/05/12/how-to-cook-rice-in-20-minutes/",
                "gallery-65a1b2c3d4e5f",
                "%d0%bf%d1%80%d0%b8%d0%b2%d0%b5%d1%82"
            })
    void datesNamesAndShortValuesAreNotRandom(String text) {
        assertThat(in("<a href=\"" + text + "\">").hashes()).isEmpty();
    }

    @Test
    void hardlyAnyShortBase64ValueIsMistakenForWords() {
        var random = new Random(1);
        byte[] bytes = new byte[16];
        long missed =
                IntStream.range(0, 2_000)
                        .filter(_ -> {
                            random.nextBytes(bytes);
                            String value = Base64.getUrlEncoder().encodeToString(bytes);
                            return in(value).hashes().length == 0;
                        })
                        .count();
        assertThat(missed).isLessThan(6);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<meta name=\"csrf-token\" content=\"@\">",
                "<meta content=\"@\" name=\"_csrf\">",
                "<input type=hidden name=_token value=@>",
                "<input value=\"@\" name=\"authenticity_token\">",
                "<script>config = { csrfToken: '@' }; post('@')</script>",
                "<script>{\"csrf.token\":\"@\"}</script>",
                "<script>send({ _token: \"@\" })</script>",
                "<body hx-headers=\"{&quot;X-CSRF-Token&quot;: &quot;@&quot;}\">"
            })
    void aCsrfTokenIsNotedButDoesNotCount(String page) {
        assertThat(in(page).hashes()).isEmpty();
        assertThat(in(page).hasCsrfToken()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<script nonce=\"@\">webpackNonce = '@'</script>",
                "<meta name=\"csp-nonce\" content=\"@\">",
                "<meta http-equiv=Content-Security-Policy content=\"script-src 'nonce-@'\">"
            })
    void aNonceDoesNotCount(String page) {
        assertThat(in(page).hashes()).isEmpty();
        assertThat(in(page).hasCsrfToken()).isFalse();
    }

    @Test
    void aNonceFromThePolicyHeaderDoesNotCountWhereverItIs() {
        var policy = Fields.of("Content-Security-Policy", "script-src 'nonce-" + VALUE + "'");
        assertThat(RandomValues.in("n = '" + VALUE + "'", policy, "/", List.of()).hashes())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<script nonce=\"short\">s='@'</script>",
                "<meta name=csrf-param content=a><meta name=session content=@>",
                "<script>{\"token\":\"@\"}</script>",
                "<script>session_token = '@'</script>",
                "<meta name=\"api_token\" content=\"@\">",
                "<script>{\"csrf_token\":\"short\",\"token\":\"@\"}</script>",
                "<input readonly name=share_token value=@>",
                "<script>login({ nonce: \"@\" })</script>",
                "<p>About CSRF @"
            })
    void aValueNearATokenOrANonceStillCounts(String page) {
        assertThat(in(page).hashes()).hasSize(1);
    }

    @Test
    void aValueThatThePageRepeatsFromItsUrlDoesNotCount() {
        String page = "<a href=/login?next=%2F%3Ffbclid%3D" + VALUE + ">";
        assertThat(RandomValues.in(page, Fields.EMPTY, "/?fbclid=" + VALUE, List.of()).hashes())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    <body data-request-id="@">          | body data-request-id
                    <meta name="trace" content="@">     | name trace content
                    {"page":12,"requestId":"@"}         | requestId
                    <div id="chart-@">                  | div id chart
                    a=1,sample_rand=0.8929957020490624  | sample_rand
                    <p>17 ms $(reboot) '@'              | ms reboot
                    """)
    void theSuggestedTextAcceptsItsValueAndNoOther(String page, String suggestion) {
        assertThat(in(page).textBeforeNewValue(new int[0])).isEqualTo(suggestion);
        assertThat(in(page, suggestion).hashes()).isEmpty();
        assertThat(in(page + "<a session=0123456789abcdef>", suggestion).hashes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"data-id=\" | 0", "data-id | 0", "data-id=\"chart- | 0", "id | 1", "div | 1"})
    void anEntryMatchesWholeWordsAndIgnoresPunctuation(String entry, int left) {
        assertThat(in("<div data-id=\"chart-@\">", entry).hashes()).hasSize(left);
    }

    /** A scan that took quadratic time would need an hour for these pages. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-",
                "/",
                "a-",
                "abc_",
                "%2F",
                "\\",
                "&#",
                "<input value=0123456789abcdef ",
                "0."
            })
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLongRunOfAnythingIsScannedInLinearTime(String unit) {
        assertThat(in(unit.repeat((1 << 20) / unit.length()) + " @", "id").hashes())
                .contains(VALUE.hashCode());
    }

    @Test
    void theOrderOfValuesDoesNotMatter() {
        assertThat(in("@ 0123456789abcdef").digest())
                .isEqualTo(in("0123456789abcdef @ @").digest())
                .isNotEqualTo(in("@").digest());
    }
}
