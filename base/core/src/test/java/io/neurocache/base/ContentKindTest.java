package io.neurocache.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContentKindTest {
    @ParameterizedTest
    @CsvSource({
        "PAGE, Text/HTML; charset=utf-8, /v1.2/about?from=a.png",
        "FILE, image/svg+xml, /logo.SVG?v=1.2",
        "FILE, application/javascript, /app.js",
        "DATA, application/ld+json, /posts.json",
        "DATA, application/vnd.apple.mpegurl, /live.m3u8",
        "DATA, , /robots.txt"
    })
    void mediaTypesAndPathsAgreeOnTheKind(ContentKind kind, String mediaType, String path) {
        assertThat(ContentKind.ofMediaType(mediaType)).isEqualTo(kind);
        assertThat(ContentKind.ofPath(path)).isEqualTo(kind);
    }
}
