package io.neurocache.edge.model.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SiteTagsTest {
    private final ActivePurges table = new ActivePurges(100);

    private void purge(String name) {
        table.apply(table.last() + 1, new Purge(Purge.Target.TAGS, List.of(name), false), 0);
    }

    /** Checks a stored response and one that is being fetched, which must agree. */
    private boolean isPurged(String key, String... tags) {
        long[] hashes = TagHashes.merge(List.of(tags), new long[0]);
        Verdict stored = table.verdict(0, key, MemorySegment.ofArray(TagHashes.encode(hashes)));
        assertThat(table.verdict(0, key, hashes)).isEqualTo(stored);
        return stored == Verdict.PURGED;
    }

    @ParameterizedTest
    @CsvSource({
        "a.test, https://a.test/, true",
        "a.test, http://a.test:8080/x?y=b.test, true",
        "a.test, https://a.test/#conditional, true",
        "a.test, https://a.test.evil/, false",
        "a.test, https://b.a.test/, false",
        "a.test, a.test/upload, false",
        "[::1], http://[::1]:8080/, true",
        "[::1], http://[::2]/, false",
        "*.a.test, https://b.a.test:8443/c.d, true",
        "*.a.test, https://c.b.a.test/, false",
        "*.a.test, https://a.test/, false",
        "*.a.test, https://intranet/b.a.test, false"
    })
    void aNameSelectsOnlyThePagesOfItsHost(String host, String key, boolean isSelected) {
        purge(SiteTags.withTag(SiteTags.ofHost(host), "t"));
        assertThat(isPurged(key, "t", "u")).isEqualTo(isSelected);
        assertThat(isPurged(key, "u")).isFalse();
        assertThat(isPurged(key)).isFalse();

        purge(SiteTags.ofHost(host));
        assertThat(isPurged(key)).isEqualTo(isSelected);
    }

    @Test
    void aWildcardSitesTagSkipsAHostThatHasItsOwnSite() {
        String site = SiteTags.ofWildcard("*.a.test");
        purge(SiteTags.withTag(site, "t"));
        assertThat(isPurged("https://b.a.test/", "t", site)).isTrue();
        assertThat(isPurged("https://b.a.test/", "u", site)).isFalse();
        assertThat(isPurged("https://own.a.test/", "t")).isFalse();
    }

    @Test
    void aSitesOwnNameAsItsTagReachesNoOtherSite() {
        String own = SiteTags.ofHost("a.test");
        purge(SiteTags.withTag(own, own));
        assertThat(isPurged("https://b.test/", SiteTags.ofWildcard("*"))).isFalse();
        assertThat(isPurged("https://x.b.test/", SiteTags.ofWildcard("*.b.test"))).isFalse();
    }

    @Test
    void anotherSitesNameAsTheTagReachesNothingThere() {
        purge(SiteTags.withTag(SiteTags.ofHost("a.test"), SiteTags.ofHost("b.test")));
        assertThat(isPurged("https://b.test/", SiteTags.ofHost("a.test"))).isFalse();
    }

    @Test
    void aPrefixWithTheHashOfAnotherHostReachesNothingThere() {
        String forged = "//a.test/0\u0711\u0906\u1b1e\u0e02\u050d\u0f1a";
        assertThat(NameHashes.prefix(DecodedUrls.ofPrefix(forged)))
                .isEqualTo(NameHashes.prefix("//b.test/"));
        table.apply(1, new Purge(Purge.Target.PREFIX, List.of(forged), false), 0);
        assertThat(isPurged("https://b.test/")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {TagHashes.MAX_FEW, TagHashes.MAX_FEW + 1, 1000})
    void twoHostsWithTheSameManyTagsDoNotShareAResult(int count) {
        String[] tags = IntStream.range(0, count).mapToObj(i -> "t" + i).toArray(String[]::new);
        purge(SiteTags.withTag(SiteTags.ofHost("a.test"), "unused"));
        List<String> pages = List.of("https://a.test/", "https://b.test/");
        assertThat(pages).noneMatch(page -> isPurged(page, tags));

        purge(SiteTags.withTag(SiteTags.ofHost("a.test"), "t7"));
        assertThat(Stream.of(pages, pages).flatMap(List::stream).map(page -> isPurged(page, tags)))
                .containsExactly(true, false, true, false);
    }
}
