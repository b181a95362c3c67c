package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.base.Check;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Audience;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.exchange.MappedCopy;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The head of a stored response, as it is stored with the body: some numbers, then the field lines
 * ready for an HTTP/1.1 client.
 *
 * <pre>
 * byte  0      layout: {@value #LAYOUT}
 * byte  1      1 for an upload, 2 for the response of an origin;
 *              bit 7: the field lines contain a Cache-Status; bit 6: they name slices
 * bytes 2-3    status
 * bytes 4-45   freshness (see Freshness.writeTo)
 * bytes 46-53  the log index that was applied when the response was requested
 * bytes 54-61  identity of the route that fetched it (see Route.identity), 0 for a PUT
 * byte  62     number of compressed copies; {@value #PENDING} if they are still to be made
 * bytes 63-66  if there are copies, the CRC-32C of the body without them
 * bytes 67-68  number of words of the tags
 * from  69     the tags (see TagHashes), in words of 8 bytes
 * then         unless it is an upload, the length of its audience in 2 bytes, and Audience.encode
 * then         for each copy its coding, length, length of field lines and dictionary, 17 bytes
 * then         field lines, each ended by CR LF; then those of each copy
 * </pre>
 *
 * <p>The body in the slab is that of the response, followed by its copies. So they are stored,
 * replaced, purged and evicted together. An instance represents the response or one copy.
 *
 * <p>The lines do not include Content-Length, which is derived from the body and differs for
 * ranges, and Age and Cache-Status, which are new in every response.
 *
 * <p>Immutable; valid as long as the memory it was read from.
 */
public final class StoredHead {
    /** Changes with the format. 2 marks a list of variants. */
    private static final byte LAYOUT = 9;

    private static final int PENDING = 255;

    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int CACHE_STATUS_BIT = 0x80;
    private static final int SLICED_BIT = 0x40;
    private static final int PROVENANCE_BITS = 0x3F;
    private static final int UPLOAD_CODE = 1;

    /**
     * Marks an origin's response. Earlier builds wrote 0 and no audience. Those responses may be
     * private, so {@link #read} rejects them.
     */
    private static final int ORIGIN_CODE = 2;

    private static final int STATUS_AT = 2;
    private static final int FRESHNESS_AT = 4;
    private static final int INDEX_AT = FRESHNESS_AT + Freshness.ENCODED_BYTES;
    private static final int ROUTE_AT = INDEX_AT + Long.BYTES;
    private static final int COPY_COUNT_AT = ROUTE_AT + Long.BYTES;
    private static final int CHECKSUM_AT = COPY_COUNT_AT + 1;
    private static final int TAG_COUNT_AT = CHECKSUM_AT + Integer.BYTES;
    private static final int TAGS_AT = TAG_COUNT_AT + Short.BYTES;
    private static final int COPY_BYTES = 1 + 2 * Integer.BYTES + Long.BYTES;

    /** The index of the response itself. */
    private static final int ORIGINAL = -1;

    private final MemorySegment meta;
    private final int flags;
    private final int status;
    private final Freshness freshness;

    /** The index of the copy, or {@link #ORIGINAL}. */
    private final int copy;

    private @Nullable Fields fields;

    private StoredHead(MemorySegment meta, int flags, int status, Freshness freshness, int copy) {
        this.meta = meta;
        this.flags = flags;
        this.status = status;
        this.freshness = freshness;
        this.copy = copy;
    }

    /** Who created a stored response. */
    public enum Provenance {
        /** An origin. */
        ORIGIN,
        /** A client, with a PUT. */
        UPLOAD
    }

    /** Encodes the head of an upload, as of a log index. */
    public static byte[] encodeUpload(Freshness freshness, long index, Fields fields, long[] tags) {
        return encode(
                Provenance.UPLOAD,
                0,
                200,
                freshness,
                Audience.EVERYONE,
                index,
                fields,
                CompressedCopies.NONE,
                tags);
    }

    /**
     * Encodes a head for {@link #read}.
     *
     * @param routeIdentity that of the route that fetched it; 0 for none
     * @param asOfIndex the log index that was applied when the response was requested
     * @param fields those of the response itself
     * @param copies those that follow its body in the slab
     * @param tagHashes from {@link TagHashes}
     */
    public static byte[] encode(
            Provenance provenance,
            long routeIdentity,
            int status,
            Freshness freshness,
            Audience audience,
            long asOfIndex,
            Fields fields,
            CompressedCopies copies,
            long[] tagHashes) {
        List<byte[]> blocks =
                copies.fields(CacheTag.withoutLongLists(fields)).stream()
                        .map(StoredHead::encodeLines)
                        .toList();
        byte[] tags = TagHashes.encode(tagHashes);
        int count = copies.list().size();
        boolean isUpload = provenance == Provenance.UPLOAD;
        byte[] encodedAudience = isUpload ? new byte[0] : withLength(audience.encode());
        int length = TAGS_AT + tags.length + encodedAudience.length + count * COPY_BYTES;
        for (byte[] block : blocks) {
            length += block.length;
        }
        ByteBuffer meta = ByteBuffer.allocate(length);
        int cacheStatus = fields.contains("Cache-Status") ? CACHE_STATUS_BIT : 0;
        int sliced = Slices.of(fields) == null ? 0 : SLICED_BIT;
        int code = isUpload ? UPLOAD_CODE : ORIGIN_CODE;
        meta.put(LAYOUT).put((byte) (code | cacheStatus | sliced)).putShort((short) status);
        freshness.writeTo(meta);
        meta.putLong(asOfIndex).putLong(routeIdentity);
        meta.put((byte) (copies.isPending() ? PENDING : count)).putInt(copies.checksum());
        meta.putShort((short) (tags.length / Long.BYTES));
        meta.put(tags).put(encodedAudience);
        for (int i = 0; i < count; i++) {
            CompressedCopies.Copy each = copies.list().get(i);
            meta.put((byte) each.coding().code()).putInt(each.length());
            meta.putInt(blocks.get(i + 1).length).putLong(each.dictionary());
        }
        blocks.forEach(meta::put);
        return meta.array();
    }

    private static byte[] withLength(byte[] bytes) {
        return ByteBuffer.allocate(Short.BYTES + bytes.length)
                .putShort((short) bytes.length)
                .put(bytes)
                .array();
    }

    /** Encodes the same head with another freshness and log index. */
    public byte[] withIndex(Freshness other, long asOfIndex) {
        return with(other, audience(), asOfIndex, fields(), copies());
    }

    public byte[] withCopies(CompressedCopies other) {
        return with(freshness, audience(), asOfIndex(), fields(), other);
    }

    /** Encodes the same head for another audience. */
    public byte[] withAudience(Audience other) {
        return with(freshness, other, asOfIndex(), fields(), copies());
    }

    /** Encodes the head of a sliced response as clients get it. */
    public byte[] withoutSlices() {
        Fields shown = fields().toBuilder().remove(Slices.FIELD).build();
        return with(freshness, audience(), asOfIndex(), shown, copies());
    }

    /** Encodes field lines. Their values contain no CR or LF; every head has been checked. */
    private static byte[] encodeLines(Fields fields) {
        StringBuilder text = new StringBuilder(512);
        for (int i = 0; i < fields.count(); i++) {
            text.append(fields.name(i)).append(": ").append(fields.value(i)).append("\r\n");
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Fields decodeLines(MemorySegment block) {
        String lines =
                new String(block.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
        Fields.Builder fields = Fields.builder();
        int end;
        for (int start = 0; start < lines.length(); start = end + 2) {
            int colon = lines.indexOf(':', start);
            end = lines.indexOf('\r', colon);
            fields.add(lines.substring(start, colon), lines.substring(colon + 2, end));
        }
        return fields.build();
    }

    private byte[] with(
            Freshness fresh, Audience audience, long index, Fields lines, CompressedCopies copies) {
        return encode(
                provenance(),
                routeIdentity(),
                status,
                fresh,
                audience,
                index,
                lines,
                copies,
                tags());
    }

    /** Decodes a head. Returns null if the bytes are invalid, as after a change of layout. */
    public static @Nullable StoredHead read(MemorySegment meta) {
        if (meta.byteSize() < TAGS_AT || meta.get(ValueLayout.JAVA_BYTE, 0) != LAYOUT) {
            return null;
        }
        int flags = meta.get(ValueLayout.JAVA_BYTE, 1);
        int copies = copyCount(meta);
        if (!(isUpload(meta) || hasAudience(meta))
                || copies > CompressedCopies.MAX_COPIES
                || meta.byteSize() < copyAt(meta, copies)) {
            return null;
        }
        Freshness freshness = Freshness.readFrom(meta, FRESHNESS_AT);
        return freshness == null
                ? null
                : new StoredHead(meta, flags, meta.get(SHORT, STATUS_AT), freshness, ORIGINAL);
    }

    /**
     * Returns whether an encoded head may be used for the route with an identity: that route has
     * fetched it, or a client has PUT it.
     */
    static boolean isOf(MemorySegment meta, long route) {
        return meta.byteSize() >= TAGS_AT && (meta.get(LONG, ROUTE_AT) == route || isUpload(meta));
    }

    private static int provenanceCode(MemorySegment meta) {
        return meta.get(ValueLayout.JAVA_BYTE, 1) & PROVENANCE_BITS;
    }

    private static boolean isUpload(MemorySegment meta) {
        return provenanceCode(meta) == UPLOAD_CODE;
    }

    private static boolean hasAudience(MemorySegment meta) {
        return provenanceCode(meta) == ORIGIN_CODE
                && meta.byteSize() >= audienceAt(meta)
                && audienceLength(meta) >= Audience.MIN_ENCODED_BYTES;
    }

    private static int tagCount(MemorySegment meta) {
        return meta.get(SHORT, TAG_COUNT_AT) & 0xFFFF;
    }

    private static int copyCount(MemorySegment meta) {
        int count = meta.get(ValueLayout.JAVA_BYTE, COPY_COUNT_AT) & 0xFF;
        return count == PENDING ? 0 : count;
    }

    /** Decodes the result of {@link #encode}. */
    public static StoredHead of(byte[] meta) {
        StoredHead head = read(MemorySegment.ofArray(meta));
        Check.invariant(head != null, "an encoded head cannot be decoded");
        return Objects.requireNonNull(head);
    }

    Provenance provenance() {
        return isUpload() ? Provenance.UPLOAD : Provenance.ORIGIN;
    }

    public boolean isUpload() {
        return (flags & UPLOAD_CODE) != 0;
    }

    /** Returns whether the origin sent a Cache-Status, which must precede ours. */
    public boolean hasCacheStatus() {
        return (flags & CACHE_STATUS_BIT) != 0;
    }

    /** Returns whether the body is stored in {@link Slices}, and not with this head. */
    public boolean isSliced() {
        return (flags & SLICED_BIT) != 0;
    }

    /** Returns those slices; null if it is not sliced. */
    public @Nullable Slices slices() {
        return isSliced() ? Slices.of(fields()) : null;
    }

    public int status() {
        return status;
    }

    /** Returns how long the response is fresh. */
    public Freshness freshness() {
        return freshness;
    }

    /** Returns who may get the response. Each call decodes it again. */
    public Audience audience() {
        return isUpload()
                ? Audience.EVERYONE
                : Audience.decode(meta.asSlice(audienceAt(meta), audienceLength(meta)));
    }

    /**
     * Returns whether its {@link #audience} includes a request. Does not allocate for a guest.
     *
     * @param request its headers, without those that the route has made part of the cache key
     */
    public boolean isFor(Fields request) {
        if (isUpload()) {
            return true;
        }
        return Credentials.find(request) == null
                ? Audience.Kind.of(meta.get(ValueLayout.JAVA_BYTE, audienceAt(meta)))
                        != Audience.Kind.MEMBERS_ONLY
                : audience().includes(request);
    }

    /** Returns the log index that was applied when the response was requested. */
    public long asOfIndex() {
        return meta.get(LONG, INDEX_AT);
    }

    /** Returns the identity of the route that fetched it; 0 for a PUT. */
    public long routeIdentity() {
        return meta.get(LONG, ROUTE_AT);
    }

    /** Returns a copy of the hashes of its tags, sorted. */
    public long[] tags() {
        return TagHashes.decode(encodedTags());
    }

    /** Returns its tags as {@link TagHashes#encode} did. */
    public MemorySegment encodedTags() {
        return meta.asSlice(TAGS_AT, (long) tagCount(meta) * Long.BYTES);
    }

    /** Returns whether it may be served. One comparison if there is no purge since its index. */
    public ActivePurges.Verdict verdict(ActivePurges activePurges, String key) {
        long asOfIndex = asOfIndex();
        return asOfIndex >= activePurges.last()
                ? ActivePurges.Verdict.CURRENT
                : activePurges.verdict(asOfIndex, key, encodedTags());
    }

    /** Returns when a response with the verdict {@code SOFT_PURGED} became stale. */
    public long softPurgeMillis(ActivePurges activePurges, String key) {
        return activePurges.softPurgeMillis(asOfIndex(), key, encodedTags());
    }

    /** Returns the field lines, decoded by the first call. Confined to one thread. */
    public Fields fields() {
        Fields read = fields;
        if (read == null) {
            read = decodeLines(meta.asSlice(blockOffset(), blockLength()));
            fields = read;
        }
        return read;
    }

    /** Returns the status and the {@link #fields}. */
    public ResponseHead response() {
        return new ResponseHead(status, fields());
    }

    /** Returns a copy of the field lines in HTTP/1.1 syntax, which the caller must release. */
    public ByteBuf block(ByteBufAllocator allocator) {
        int length = blockLength();
        ByteBuf copy = allocator.heapBuffer(length).writerIndex(length);
        try {
            MemorySegment.copy(
                    meta,
                    ValueLayout.JAVA_BYTE,
                    blockOffset(),
                    copy.array(),
                    copy.arrayOffset(),
                    length);
            MappedCopy.throwIfLost();
            return copy;
        } catch (InternalError lost) {
            copy.release();
            throw lost;
        }
    }

    /** Returns the offset of the field lines in the encoded head. */
    int blockOffset() {
        int offset = copyAt(meta, copyCount(meta));
        if (copy != ORIGINAL) {
            offset += originalBlockLength();
            for (int i = 0; i < copy; i++) {
                offset += copyBlockLength(i);
            }
        }
        return offset;
    }

    /** Returns the length of the field lines in bytes. */
    int blockLength() {
        return copy == ORIGINAL ? originalBlockLength() : copyBlockLength(copy);
    }

    private int originalBlockLength() {
        int count = copyCount(meta);
        int length = (int) meta.byteSize() - copyAt(meta, count);
        for (int i = 0; i < count; i++) {
            length -= copyBlockLength(i);
        }
        Check.invariant(length >= 0, "a stored head is truncated");
        return length;
    }

    private static int copyAt(MemorySegment meta, int i) {
        int first = isUpload(meta) ? tagsEnd(meta) : audienceAt(meta) + audienceLength(meta);
        return first + i * COPY_BYTES;
    }

    private static int tagsEnd(MemorySegment meta) {
        return TAGS_AT + tagCount(meta) * Long.BYTES;
    }

    private static int audienceAt(MemorySegment meta) {
        return tagsEnd(meta) + Short.BYTES;
    }

    private static int audienceLength(MemorySegment meta) {
        return meta.get(SHORT, tagsEnd(meta)) & 0xFFFF;
    }

    private int copyLength(int i) {
        return meta.get(INT, copyAt(meta, i) + 1);
    }

    private int copyBlockLength(int i) {
        return meta.get(INT, copyAt(meta, i) + 1 + Integer.BYTES);
    }

    /** Returns whether the response is to be compressed but has not been yet. */
    public boolean isPending() {
        return meta.get(ValueLayout.JAVA_BYTE, COPY_COUNT_AT) == (byte) PENDING;
    }

    int copyCount() {
        return copyCount(meta);
    }

    ContentCoding coding(int i) {
        ContentCoding coding =
                ContentCoding.ofCode(meta.get(ValueLayout.JAVA_BYTE, copyAt(meta, i)));
        Check.invariant(coding != null, "a copy has an unknown coding");
        return Objects.requireNonNull(coding);
    }

    /** Returns the ID of a copy's dictionary, or {@link DictionaryRules#NONE}. */
    long dictionary(int i) {
        return meta.get(LONG, copyAt(meta, i) + 1 + 2 * Integer.BYTES);
    }

    StoredHead copy(int i) {
        return new StoredHead(meta, flags, status, freshness, i);
    }

    /** Returns the copies, which belong to the body: a caller that keeps it must keep them. */
    public CompressedCopies copies() {
        if (isPending()) {
            return CompressedCopies.PENDING;
        }
        List<CompressedCopies.Copy> list = new ArrayList<>();
        for (int i = 0; i < copyCount(); i++) {
            list.add(new CompressedCopies.Copy(coding(i), copyLength(i), dictionary(i)));
        }
        return new CompressedCopies(false, list, meta.get(INT, CHECKSUM_AT));
    }

    /**
     * Returns the length of the body in bytes.
     *
     * @param stored the length of the body in the slab, which includes all copies
     */
    public long bodyLength(long stored) {
        return copy == ORIGINAL ? bodyOffset(stored, 0) : copyLength(copy);
    }

    /** Returns where the body begins in the slab's. */
    long bodyOffset(long stored) {
        return copy == ORIGINAL ? 0 : bodyOffset(stored, copy);
    }

    private long bodyOffset(long stored, int first) {
        long offset = stored;
        for (int i = first; i < copyCount(); i++) {
            offset -= copyLength(i);
        }
        return offset;
    }
}
