package io.neurocache.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that names with a few digits are told from tokens. */
class SlugsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/product/thinkpad-x1-carbon-i7-16gb-512gb/",
                "/ThinkPad-X1-Carbon-i7-16GB-512GB.html",
                "/hex-bolt-m8x20-a2-stainless",
                "/summer-tyre-205-55r16-91v-4x4",
                "/wiki/Log4j_and_slf4j_in_Spring",
                "/how-to-convert-mp3-to-m4a-or-mp4",
                "/?product=thinkpad-x1-carbon-i7-16gb-512gb"
            })
    void aSlugIsNotAToken(String target) {
        assertThat(UrlText.mayContainToken(target)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/3f2a9c1b-77d0-4e5f-a1b2-0c9d8e7f6a5b",
                "/invoice-12345678-77d0-4e5f-a1b2-123456789abc.html",
                "/invoice-3F2A9C1B-77D0-4E5F-A1B2-0C9D8E7F6A5B",
                "/reset/MQ/cxyzab-9b2f6c1d7e3a4f589b2f6c1d7e3a4f58/",
                "/aB3dE9-xyz-Q9f2Lk8-m4Zp",
                "/your-invite-a8f3k2m9x1",
                "/invoice-8f3a9c2d1",
                "/reset_9f3a1c_7b2e4d_5a6f8e",
                "/k3j9x-abq-2m1p8z7-w4r5t6y",
                "/gift-card-x7k2-qmzp-4rt8-b3n1",
                "/k7q2x9-m4t8z1b-3n5w",
                "/?token=thinkpad-x1-carbon-i7-16gb-512gb"
            })
    void aTokenWithHyphensRemainsAToken(String target) {
        assertThat(UrlText.mayContainToken(target)).isTrue();
    }

    @Test
    void randomBase64IsNotMistakenForASlug() {
        var random = new SplittableRandom(1);
        byte[] bytes = new byte[16];
        for (int i = 0; i < 20_000; i++) {
            random.nextBytes(bytes);
            String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            assertThat(UrlText.mayContainToken("/" + token))
                    .as(token)
                    .isEqualTo(UrlText.looksRandom(token));
        }
    }
}
