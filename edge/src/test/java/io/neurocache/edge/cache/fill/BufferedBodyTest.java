package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.store.BodyReader;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class BufferedBodyTest {
    private static final int LENGTH = 100_000;

    private final Semaphore budget = new Semaphore(LENGTH);
    private int abandoned;
    private final BufferedBody body =
            Objects.requireNonNull(BufferedBody.tryReserve(budget, LENGTH, () -> abandoned++));

    @Test
    void aBodyKeepsItsShareOfTheBudgetUntilItIsReleased() {
        assertThat(BufferedBody.tryReserve(budget, 1, () -> {})).isNull();
        body.release();
        ByteBuf late = Unpooled.wrappedBuffer(new byte[9]);
        body.data(late);

        assertThat(late.refCnt()).isZero();
        assertThat(abandoned).isEqualTo(1);
        assertThat(BufferedBody.tryReserve(budget, -1, () -> {})).isNull();
        assertThat(BufferedBody.tryReserve(budget, 1L << 32, () -> {})).isNull();
        assertThat(budget.availablePermits()).isEqualTo(LENGTH);
    }

    @Test
    void rangesCanBeReadInAnyOrder() {
        byte[] bytes = new byte[LENGTH];
        new Random(1).nextBytes(bytes);
        body.data(Unpooled.wrappedBuffer(bytes, 0, 7));
        body.data(Unpooled.wrappedBuffer(bytes, 7, LENGTH - 7));
        assertThat(body.checksum()).isEmpty();
        body.end(Fields.EMPTY);
        var expected = new CRC32C();
        expected.update(bytes);
        assertThat(body.checksum()).hasValue((int) expected.getValue());

        for (int position : new int[] {LENGTH - 1, 32_768, 32_767, 0}) {
            ByteBuf part = body.read(position, LENGTH);
            assertThat(ByteBufUtil.getBytes(part))
                    .isNotEmpty()
                    .isEqualTo(
                            Arrays.copyOfRange(bytes, position, position + part.readableBytes()));
            part.release();
        }
        body.release();
        assertThat(abandoned).isZero();
    }

    @Test
    void aBodyThatFailsAtItsEndNeverAppearsComplete() {
        body.data(Unpooled.wrappedBuffer(new byte[LENGTH]));
        body.failed(new OriginFailure(OriginFailure.Kind.MALFORMED, "peer", "wrong checksum"));

        assertThat(body.available()).isEqualTo(LENGTH - 1);
        assertThat(body.state()).isEqualTo(BodyReader.State.BROKEN);
        body.release();
    }
}
