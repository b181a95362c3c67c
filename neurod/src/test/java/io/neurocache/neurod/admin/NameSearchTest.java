package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.neurod.common.http.RequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameSearchTest {
    @ParameterizedTest
    @CsvSource({
        "'', https://shop.example/product/Lamp?v=1, true",
        "' lamp ', https://shop.example/product/Lamp?v=1, true",
        "shop*v=1, https://shop.example/product/Lamp?v=1, true",
        "lamp*product, https://shop.example/product/Lamp?v=1, false",
        "/sale, https://shop.example/product/Lamp?v=1, false",
        "café au, https://shop.example/caf%c3%a9%20au-lait, true",
        "/cache/docs/*.pdf, docs/a.pdf, true",
        "/cache/, https://shop.example/docs/a.pdf, false"
    })
    void findsTextInTheName(String search, String key, boolean isFound) throws Exception {
        assertThat(NameSearch.of(search).matches(key)).isEqualTo(isFound);
    }

    @Test
    void aRightGuessAtASecretGetsTheSameResultAsAWrongOne() throws Exception {
        String key = "https://shop.example/a?token=s3cret";
        assertThat(NameSearch.of("s3c").matches(key)).isFalse();
        assertThat(NameSearch.of(key).matches(key)).isTrue();
        assertThat(NameSearch.of("/a?token=wrong").matches(key)).isTrue();
    }

    @Test
    void rejectsALongSearch() {
        assertThatThrownBy(() -> NameSearch.of("é".repeat(NameSearch.MAX_CHARS / 5)))
                .isInstanceOf(RequestException.class)
                .hasMessageContaining("2000 characters");
    }
}
