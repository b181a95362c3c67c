package io.neurocache.edge.store.compression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class GzipStreamTest {
    private static byte[] taken(ByteBuf buffer) {
        byte[] bytes = ByteBufUtil.getBytes(buffer);
        buffer.release();
        return bytes;
    }

    private static GZIPInputStream decoding(ByteArrayOutputStream sent) throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(sent.toByteArray()));
    }

    @Test
    void interleavedStreamsDecodeIncrementally() throws IOException {
        Random random = new Random(1);
        GzipStream stream = new GzipStream();
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (int length : new int[] {1, 63, 64, 500, 70_000}) {
            byte[] part = new byte[length];
            random.nextBytes(part);
            new GzipStream().compress(Unpooled.wrappedBuffer(part)).release();
            plain.writeBytes(part);
            sent.writeBytes(taken(stream.compress(Unpooled.wrappedBuffer(part))));
            assertArrayEquals(plain.toByteArray(), decoding(sent).readNBytes(plain.size()));
        }
        sent.writeBytes(taken(stream.end()));
        assertArrayEquals(plain.toByteArray(), decoding(sent).readAllBytes());
    }

    @Test
    void aBodyMayBeEmpty() throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        sent.writeBytes(taken(new GzipStream().end()));
        assertEquals(-1, decoding(sent).read());
    }

    @Test
    void aChunkThatShrinksALotHoldsNoSpareMemory() {
        ByteBuf output = new GzipStream().compress(Unpooled.wrappedBuffer(new byte[32 << 10]));

        assertThat(output.capacity()).isEqualTo(output.readableBytes()).isLessThan(1 << 10);
        output.release();
    }
}
