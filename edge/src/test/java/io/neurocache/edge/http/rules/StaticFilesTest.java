package io.neurocache.edge.http.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StaticFilesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    https://example.com/app.js?ver=3.7.1 | text/javascript; charset=utf-8 | true
                    https://example.com/LOGO.PNG         | Image/PNG                      | true
                    https://example.com/a.woff           | application/x-font-woff        | true
                    https://example.com/a.tar.gz         | application/octet-stream       | true
                    film.mp4                             | video/mp4                      | true
                    https://example.com/account/x.css    | text/html                      | false
                    https://example.com/a.js             | application/json               | false
                    https://example.com/a.css            | css                            | false
                    https://example.com/avatar           | image/png                      | false
                    https://example.com/avatar?as=a.png  | image/png                      | false
                    https://example.com/a.png/edit       | image/png                      | false
                    https://example.com/invoice.pdf      | application/pdf                | false
                    """)
    void bothTheExtensionAndTheTypeMustFit(String key, String type, boolean isStatic) {
        assertThat(StaticFiles.isStatic(key, Fields.of("Content-Type", type))).isEqualTo(isStatic);
    }
}
