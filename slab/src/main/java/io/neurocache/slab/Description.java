package io.neurocache.slab;

/**
 * The content of an object's head slot and descriptor. Its arrays are not modified after
 * construction, and instances are compared only by identity.
 *
 * @param key the key
 * @param meta the meta bytes
 * @param table the extents of the body; empty if the body is in the head slot
 * @param bodyLength the length of the body in bytes
 * @param bodyCrc the CRC-32C of the whole body
 */
// A record for its brevity; descriptions are never compared.
@SuppressWarnings("ArrayRecordComponent")
record Description(byte[] key, byte[] meta, Extent[] table, long bodyLength, int bodyCrc) {

    /** Returns the number of bytes in the head slot after its header. */
    long headBytes() {
        return HeadSlots.tableBytes(table.length)
                + (long) key.length
                + meta.length
                + (table.length == 0 ? bodyLength : 0);
    }
}
