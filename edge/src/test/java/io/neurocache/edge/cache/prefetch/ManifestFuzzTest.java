package io.neurocache.edge.cache.prefetch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.testing.ParserLimits;
import java.net.URI;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;

/**
 * Searches an HLS playlist or a DASH manifest for the segments to prefetch. A few bytes of DASH can
 * list billions of segments, so the limits on time and memory matter most here.
 */
@Tag("long")
final class ManifestFuzzTest {
    /** A search looks at up to 300,000 segments, and the fuzzer adds 19 KB for each element. */
    private static final ParserLimits LIMITS = new ParserLimits(64 << 20, 8 << 10);

    private static final int MAX_CHARS = 16 << 10;
    private static final URI MANIFEST = URI.create("https://example.com/video/manifest");
    private static final String CURRENT = "https://example.com/video/2.m4s";
    private static final int COUNT = 3;

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = new String(FuzzInputs.text(input, MAX_CHARS).getBytes(ISO_8859_1), UTF_8);
        LIMITS.check(
                text.length(),
                () -> {
                    List<String> next = search(text, COUNT);
                    assertThat(next).hasSizeLessThanOrEqualTo(COUNT);
                    if (next.isEmpty()) {
                        return;
                    }
                    assertThat(search(text, 1)).containsExactly(next.getFirst());
                    if (text.startsWith("#EXTM3U")) {
                        assertThat(text.lines().toList()).containsSubsequence(next);
                        assertThat(next)
                                .doesNotHaveDuplicates()
                                .noneMatch(uri -> uri.startsWith("#"));
                    } else {
                        assertThat(next).allMatch(url -> MANIFEST.resolve(url).isAbsolute());
                    }
                });
    }

    /** Like the edge, treats an invalid manifest as having no segments. */
    private static List<String> search(String text, int count) {
        Predicate<String> isCurrent =
                uri -> MANIFEST.resolve(uri.strip()).toString().equals(CURRENT);
        try {
            return text.startsWith("#EXTM3U")
                    ? Refresher.listedAfter(text, CURRENT, isCurrent).limit(count).toList()
                    : new DashSearch(CURRENT, isCurrent, count).in(MANIFEST, text);
        } catch (IllegalArgumentException notValid) {
            return List.of();
        }
    }
}
