package io.neurocache.edge.http.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WitnessTest {
    @ParameterizedTest
    @CsvSource({
        "shop.example.com, shop.example.com,      same-origin, READER",
        "example.com,      www.example.com,       same-site,   READER",
        "www.example.com,  example.com,           same-site,   READER",
        "shop.example.com, www.example.com,       same-site,   RELATIVE",
        "shop.example.com, example.com,           none,        RELATIVE",
        "shop.example.com, blog.example.com,      same-site,   RELATIVE",
        "shop.example.com, ann.shop.example.com,  same-site,   OTHER",
        "shop.example.com, forum.example,         cross-site,  OTHER"
    })
    void theEmbeddingPageRanksTheRequestForAnImage(
            String imageHost, String pageHost, String relation, Witness expected) {
        Fields request =
                Fields.ofLines(
                        "User-Agent: Mozilla/5.0\r\nSec-Fetch-Dest: image\r\n"
                                + ("Referer: https://" + pageHost + "/\r\n")
                                + ("Sec-Fetch-Site: " + relation + "\r\n"));
        String key = CacheKey.ofPage("https", imageHost, "/a.png");
        Fields image = Fields.ofLines("Content-Type: image/png\r\n");
        assertThat(Witness.of(request, key, image)).isEqualTo(expected);
    }
}
