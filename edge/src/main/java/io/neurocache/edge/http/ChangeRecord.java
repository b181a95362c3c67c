package io.neurocache.edge.http;

import io.neurocache.base.staleness.ChangeHistory;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * An object's {@link ChangeHistory} in the form in which it is stored and sent to peers.
 *
 * <p>A response's metadata is written, and its headers are sent, before its body has arrived. At
 * that point it is not yet known whether the body has changed. This record therefore holds a
 * history for each case, and the checksum of the complete body selects the one that applies.
 *
 * @param previousChecksum the CRC-32C of the body that the response replaces
 * @param ifSame the history that applies if the new body has the same checksum
 * @param ifDifferent the history that applies otherwise
 */
public record ChangeRecord(int previousChecksum, ChangeHistory ifSame, ChangeHistory ifDifferent) {
    /** The record of an object that has never been compared with an earlier copy. */
    public static final ChangeRecord NONE =
            new ChangeRecord(0, ChangeHistory.NONE, ChangeHistory.NONE);

    /** The number of bytes that {@link #encode} returns. */
    public static final int ENCODED_BYTES = Integer.BYTES + 2 * Long.BYTES;

    /** Returns the history of the object whose complete body has the given CRC-32C. */
    public ChangeHistory historyOf(int checksum) {
        return checksum == previousChecksum ? ifSame : ifDifferent;
    }

    /** Returns this record, or the given record if this is {@link #NONE}. */
    public ChangeRecord orElse(ChangeRecord other) {
        return equals(NONE) ? other : this;
    }

    public byte[] encode() {
        return ByteBuffer.allocate(ENCODED_BYTES)
                .putInt(previousChecksum)
                .putLong(ifSame.bits())
                .putLong(ifDifferent.bits())
                .array();
    }

    /** Decodes the result of {@link #encode}. Any {@link #ENCODED_BYTES} bytes are valid. */
    public static ChangeRecord decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new ChangeRecord(
                in.getInt(), new ChangeHistory(in.getLong()), new ChangeHistory(in.getLong()));
    }

    String toHex() {
        return HexFormat.of().formatHex(encode());
    }

    /** Decodes the result of {@link #toHex}, or returns {@link #NONE} if the text is invalid. */
    static ChangeRecord ofHex(String text) {
        return text.length() == 2 * ENCODED_BYTES && text.chars().allMatch(HexFormat::isHexDigit)
                ? decode(HexFormat.of().parseHex(text))
                : NONE;
    }
}
