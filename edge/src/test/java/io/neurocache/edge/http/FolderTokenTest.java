package io.neurocache.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which paths a signed folder covers. */
class FolderTokenTest {
    private final FolderToken token = new FolderToken("/film/", "1", "a".repeat(64), "");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\t",
                "%09",
                "%0a",
                "%0D",
                "%00",
                "%1f",
                "%7F",
                "%2509",
                "%25%30%39",
                "%252509",
                "%252525252509",
                "%u0009",
                "%U0085",
                "%25u000a",
                "%u002509",
                "%c2%85",
                "\u00c2\u0085",
                "%c0%89",
                "%E0%80%8A"
            })
    void rejectsAControlCharacterInAnySpelling(String control) {
        assertThat(token.covers("/film/a" + control + "b/0.ts")).isFalse();
    }

    /** The last name is a euro sign in unescaped UTF-8, whose second byte is 0x82. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a%20b.ts",
                "100%25.ts",
                "%E2%82%AC.ts",
                "%C0.ts",
                "0.ts?a=%0A",
                "\u00e2\u0082\u00ac"
            })
    void coversOtherEscapes(String name) {
        assertThat(token.covers("/film/" + name)).isTrue();
    }
}
