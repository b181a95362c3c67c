package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicTokenHandler;
import io.neurocache.base.Sha256;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Issues and checks the address validation tokens of QUIC (RFC 9000 §8.1.2). They prove that a
 * client receives packets at its source address, before the server keeps any state for it or sends
 * it more than it sent. Confined to the event loop of the UDP channel.
 *
 * <p>A client that is not exempt gets a Retry packet with a token, which it must return within
 * {@link #LIFETIME_MILLIS}. A token is {@code key id (1) | issue time (8) | HMAC-SHA256 (32) |
 * original destination connection id (0..20)}; the MAC covers time, address, port and connection
 * id. Keys are random and rotated every {@link #ROTATION_MILLIS}; the previous key is still
 * accepted.
 */
final class QuicTokens implements QuicTokenHandler {
    static final long LIFETIME_MILLIS = 30_000;
    static final long ROTATION_MILLIS = 60_000;

    private static final int MAC_BYTES = 32;
    private static final int MAC_OFFSET = 1 + Long.BYTES;
    private static final int ID_OFFSET = MAC_OFFSET + MAC_BYTES;
    private static final int MIN_CLIENT_ID_BYTES = 8;
    private static final int MAX_ADDRESS_BYTES = 16;

    private final LongSupplier clockNanos;
    private final SecureRandom random;
    private final BiPredicate<ByteBuf, InetSocketAddress> isExempt;
    private Key current;
    private @Nullable Key previous;
    private long rotatedMillis;

    /** A secret and its number. */
    private record Key(byte id, Mac mac) {}

    /**
     * Creates a token handler with a random key.
     *
     * @param clockNanos a clock like {@link System#nanoTime}
     * @param isExempt whether a client needs no token, by its connection ID and address
     */
    QuicTokens(
            LongSupplier clockNanos,
            SecureRandom random,
            BiPredicate<ByteBuf, InetSocketAddress> isExempt) {
        this.clockNanos = clockNanos;
        this.random = random;
        this.isExempt = isExempt;
        this.current = newKey((byte) 0);
        this.rotatedMillis = nowMillis();
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf dcid, InetSocketAddress address) {
        if (isExempt.test(dcid, address)) {
            return false;
        }
        long issued = nowMillis();
        rotate(issued);
        byte[] id = ByteBufUtil.getBytes(dcid);
        out.writeByte(current.id())
                .writeLong(issued)
                .writeBytes(mac(current, issued, address, id))
                .writeBytes(id);
        return true;
    }

    /**
     * Checks a returned token. Its client uses the connection id from the Retry packet, which has
     * our length.
     */
    @Override
    public TokenValidationResult validateToken(
            ByteBuf token, InetSocketAddress address, ByteBuf dcid) {
        int offset =
                dcid.readableBytes() == Quic.MAX_CONN_ID_LEN ? validateToken(token, address) : -1;
        return offset < 0
                ? TokenValidationResult.invalidToken()
                : TokenValidationResult.odcidFromToken(offset);
    }

    @Override
    public int validateToken(ByteBuf token, InetSocketAddress address) {
        int idBytes = token.readableBytes() - ID_OFFSET;
        if (idBytes < MIN_CLIENT_ID_BYTES || idBytes > Quic.MAX_CONN_ID_LEN) {
            return -1;
        }
        int start = token.readerIndex();
        Key key = key(token.getByte(start));
        long issued = token.getLong(start + 1);
        long age = nowMillis() - issued;
        if (key == null || age < 0 || age > LIFETIME_MILLIS) {
            return -1;
        }
        byte[] receivedMac = ByteBufUtil.getBytes(token, start + MAC_OFFSET, MAC_BYTES);
        byte[] id = ByteBufUtil.getBytes(token, start + ID_OFFSET, idBytes);
        // MessageDigest.isEqual takes the same time wherever the first difference is.
        return MessageDigest.isEqual(mac(key, issued, address, id), receivedMac) ? ID_OFFSET : -1;
    }

    @Override
    public int maxTokenLength() {
        return ID_OFFSET + Quic.MAX_CONN_ID_LEN;
    }

    private @Nullable Key key(byte id) {
        if (current.id() == id) {
            return current;
        }
        return previous != null && previous.id() == id ? previous : null;
    }

    private void rotate(long nowMillis) {
        if (nowMillis - rotatedMillis >= ROTATION_MILLIS) {
            rotatedMillis = nowMillis;
            previous = current;
            current = newKey((byte) (current.id() + 1));
        }
    }

    private static byte[] mac(Key key, long issued, InetSocketAddress address, byte[] id) {
        byte[] host = address.getAddress().getAddress();
        ByteBuffer covered =
                ByteBuffer.allocate(Long.BYTES + 1 + MAX_ADDRESS_BYTES + Short.BYTES + id.length);
        covered.putLong(issued)
                .put((byte) host.length)
                .put(host)
                .putShort((short) address.getPort())
                .put(id);
        key.mac().update(covered.flip());
        return key.mac().doFinal();
    }

    private Key newKey(byte id) {
        byte[] secret = new byte[MAC_BYTES];
        random.nextBytes(secret);
        return new Key(id, Sha256.newMac(secret));
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clockNanos.getAsLong());
    }
}
