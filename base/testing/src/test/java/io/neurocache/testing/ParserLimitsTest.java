package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ParserLimitsTest {
    @Test
    void aParserMayAllocateInProportionToItsInput() {
        ParserLimits limits = new ParserLimits(1_000, 100);
        AtomicReference<byte[]> result = new AtomicReference<>();
        ParserLimits.Parse parse = () -> result.set(new byte[50_000]);

        assertThatCode(() -> limits.check(1_000, parse)).doesNotThrowAnyException();
        assertThatThrownBy(() -> limits.check(10, parse))
                .hasMessageContaining("bytes allocated for an input of 10 bytes");
    }
}
