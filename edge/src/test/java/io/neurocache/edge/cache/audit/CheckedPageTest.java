package io.neurocache.edge.cache.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.PrecedingText;
import io.neurocache.edge.model.insight.AuditLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how sequences of responses are judged. */
class CheckedPageTest {
    private final AuditLog log = new AuditLog();

    private static PageVersion version(String body) throws IOException {
        return PageVersion.of(
                new RecordedResponse(
                        new ResponseHead(200, Fields.EMPTY), body.getBytes(StandardCharsets.UTF_8)),
                List.of(PrecedingText.parse("data-request")),
                0);
    }

    private AuditLog.Report report() {
        return Objects.requireNonNull(log.reports().get("*"));
    }

    /**
     * Each visit consists of a visitor's number and the version received. The copy is version A.
     */
    @ParameterizedTest
    @CsvSource({
        "1A 2A, SAME",
        "1B, INCONCLUSIVE",
        "1A 2A 3A 4B 5B 6B 7B, OUTDATED",
        "1A 1A 1A 1B 1B 1B 1B, OUTDATED",
        "1A 2A 3A 4B 4B 4B 4B, INCONCLUSIVE",
        "1A 2A 3A 4B 5B 6B 7B 8A, INCONCLUSIVE",
        "1A 2B 1A 2B 1A 2B 1A 2B 1A 2B, PERSONALIZED",
        "1A 2B 3A 4B 5A 6B 7A 8B 9A, INCONCLUSIVE",
        "3B 3A 1A 2B 1A 2B 1A 2B 1A 2B 1A 2B 1A 2B, INCONCLUSIVE",
        "1A 1A 1A 1A 2B 2B 2B 2B 3A 3A 3A 3A, INCONCLUSIVE"
    })
    void theSequenceShowsWhyAPageDiffers(String visits, AuditLog.Result expected)
            throws IOException {
        var page = new CheckedPage(log, "*", "http://example.com/", 0);
        for (String visit : visits.split(" ", -1)) {
            page.compare(visit.charAt(0), version(visit.substring(1)), version("A"), 0);
        }
        assertThat(report().counts().worst()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "2, 1000", "3, 5", "3, 1000", "6, 1000", "120, 1000"})
    void randomPagesAreHardlyEverCalledWrong(int versions, int visitors) {
        var random = new Random(1);
        Supplier<PageVersion> draw =
                () -> {
                    long hash = -1L - random.nextInt(versions);
                    return new PageVersion(200, hash, hash, hash);
                };
        for (int number = 0; number < 500; number++) {
            var page = new CheckedPage(log, "*", "http://example.com/" + number, 0);
            PageVersion copy = draw.get();
            for (int visit = 0; visit < 30; visit++) {
                page.compare(1L + random.nextInt(visitors), draw.get(), copy, 0);
                if (page.wantsSample()) {
                    page.sampled(draw.get(), 0);
                }
            }
        }
        assertThat(report().pages().values())
                .filteredOn(counts -> counts.wrong() > 0)
                .hasSizeLessThan(4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <ASIDE><aside>a</aside>#</ASIDE>                   | true
                    <div class="col widget tips"><div>a</div>#</div>   | true
                    <div id="sidebar">#</div>                          | true
                    <section class="related products">#</section>      | true
                    <time datetime="2026-01-0#">May #</time>           | true
                    <p>1,20# views, posted # hours ago. Visits: #</p>  | true
                    <aside>a</aside>#<aside>b</aside>                  | false
                    <div class="widget">a</div><div>#</div>            | false
                    <div class="elementor-widget has-sidebar">#</div>  | false
                    <aside>never closed #                              | false
                    <p># in stock, # reviews</p>                       | false
                    """)
    void onlyWidgetsAreLeftOutOfTheContent(String page, boolean isLeftOut) throws IOException {
        PageVersion one = version(page.replace('#', '1'));
        PageVersion other = version(page.replace('#', '2'));
        assertThat(one.content() == other.content()).isEqualTo(isLeftOut);
        assertThat(one.stable()).isNotEqualTo(other.stable());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    id="q_5f3a9c01d2e4b"   | id="q_00b17c44aa901"        | false
                    data-request="5f3a9c"  | data-request="00b17c"       | true
                    at 12:00:05            | at 11:59:58                 | true
                    took 9 ms              | took 11 ms                  | true
                    {"responseTime":12}    | {"responseTime":7}          | true
                    Hello Customer1        | Hello Customer2             | false
                    from 198.51.100.1      | from 198.51.100.2           | false
                    costs 1299.00          | costs 1199.00               | false
                    """)
    void onlyHarmlessDifferencesAreIgnored(String one, String other, boolean isIgnored)
            throws IOException {
        assertThat(version(one).stable() == version(other).stable()).isEqualTo(isIgnored);
        assertThat(version(one).exact()).isNotEqualTo(version(other).exact());
    }
}
