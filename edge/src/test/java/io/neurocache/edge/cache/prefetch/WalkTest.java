package io.neurocache.edge.cache.prefetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which URLs are expected after a client's requests. */
class WalkTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2                                 | ''
                    7 8 9                               | 10 11
                    096 097 098                         | 099 100
                    s1.m4s s2.m4s s3.m4s                | s4.m4s s5.m4s
                    ?at=0&n=20 ?at=20&n=20 ?at=40&n=20  | ?at=60&n=20 ?at=80&n=20
                    a%207 a%208 a%209                   | a%2010 a%2011
                    1 2 2 1 3                           | 4 5
                    2 1 4 3                             | 5
                    1 2 3 5 9 17                        | ''
                    1 2 3 50 51 52                      | 53 54
                    3 2 1                               | ''
                    0.0 0.1 0.2 1.0                     | 1.1 1.2
                    0.0 0.1 1.0 1.1 2.0                 | 2.1 3.0
                    0.0 1.0 0.1 1.1 0.2                 | 1.2 0.3
                    0.0 0.1 3.0 3.1 6.0                 | 6.1 9.0
                    0.0.0 0.0.1 0.1.0 0.1.1 1.0.0 1.0.1 | 1.1.0 1.1.1
                    0-1 0-2 1-1 0-3 0-4 1-2 0-5         | 0-6 0-7
                    0-1 0-2 0-3 1-1 1-2 1-3             | ''
                    0-0 1-0 0-90 1-48 0-180 1-96        | 1-144 1-192
                    0 400000000000000000 800000000000000000 | ''
                    99999999999999999999/1              | ''
                    """)
    void continuesEvenlySpacedNumbers(String requested, String expected) {
        List<NumberedUrl> urls =
                Pattern.compile(" ").splitAsStream(requested).map(NumberedUrl::new).toList();
        Walk walk = Walk.EMPTY;
        for (NumberedUrl url : urls) {
            walk = walk.then(url.numbers());
        }
        assertEquals(
                expected,
                String.join(" ", walk.next(2).stream().map(urls.getLast()::with).toList()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 500})
    void staysSmall(int numbers) {
        Walk walk = Walk.EMPTY;
        for (int i = 0; i < 300; i++) {
            walk = walk.then(new NumberedUrl(("/" + i).repeat(numbers)).numbers());
        }
        assertThat(walk.bytes()).isLessThan(6_000);
    }
}
