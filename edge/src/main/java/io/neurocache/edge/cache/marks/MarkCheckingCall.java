package io.neurocache.edge.cache.marks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.cache.upstream.ForwardingCall;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.ApplicationMarks;
import io.neurocache.edge.model.insight.OriginSample;
import io.neurocache.edge.store.compression.GzipDecoder;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for the application's {@linkplain ApplicationMarks marks} in a page with status 200. If the
 * node's own request gets a page without the marks that are expected, this call adds the header of
 * {@link Reason#UNMARKED}, which keeps every node from storing that page.
 *
 * <p>Unless the headers have a mark, such a page is held back until the start of its body has
 * arrived. A visitor's page is never held back or changed. An instance is confined to the call's
 * event loop.
 */
final class MarkCheckingCall extends ForwardingCall implements ForwardingListener {
    private static final int MAX_BYTES = OriginSample.MAX_BODY_BYTES;

    private final ApplicationMarks marks;
    private final PageMarks seen;
    private final String site;
    private final boolean isForVisitor;
    private final boolean needsMarks;
    private final OriginListener next;

    private @Nullable Page page;
    private boolean isCanceled;

    /** A page whose marks can only be in its body, which is still arriving. */
    private record Page(ResponseHead head, long bodyLength, ByteArrayOutputStream start) {}

    MarkCheckingCall(
            ApplicationMarks marks,
            PageMarks seen,
            String site,
            boolean isForVisitor,
            boolean needsMarks,
            OriginListener next) {
        this.marks = marks;
        this.seen = seen;
        this.site = site;
        this.isForVisitor = isForVisitor;
        this.needsMarks = needsMarks;
        this.next = next;
    }

    @Override
    public OriginListener next() {
        return next;
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        Fields fields = head.fields();
        String coding = fields.first("Content-Encoding");
        boolean isPage = head.status() == 200 && MediaTypes.isHtml(fields);
        if (isPage && marks.areIn(fields, "")) {
            seen.learn(site, isForVisitor, /* hasMarks= */ true);
        } else if (isPage && (coding == null || coding.equals("gzip"))) {
            page = new Page(head, bodyLength, new ByteArrayOutputStream());
            if (needsMarks) {
                return;
            }
        }
        next.head(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        Page arriving = page;
        if (arriving == null) {
            next.data(data);
            return;
        }
        int length = Math.min(MAX_BYTES - arriving.start.size(), data.readableBytes());
        arriving.start.writeBytes(ByteBufUtil.getBytes(data, data.readerIndex(), length));
        if (needsMarks) {
            data.skipBytes(length);
        }
        if (arriving.start.size() == MAX_BYTES) {
            judge(arriving);
        }
        if (isCanceled || !data.isReadable()) {
            data.release();
        } else {
            next.data(data);
        }
    }

    @Override
    public void end(Fields trailers) {
        if (page != null) {
            judge(page);
        }
        if (!isCanceled) {
            next.end(trailers);
        }
    }

    @Override
    public void cancel() {
        isCanceled = true;
        super.cancel();
    }

    /** Looks for marks in the start of the body, and passes on whatever has been held back. */
    private void judge(Page arrived) {
        page = null;
        byte[] start = arrived.start.toByteArray();
        Fields fields = arrived.head.fields();
        boolean hasMarks = marks.areIn(fields, GzipDecoder.startOfText(fields, start, MAX_BYTES));
        seen.learn(site, isForVisitor, hasMarks);
        if (!needsMarks) {
            return;
        }
        Fields labeled =
                hasMarks ? fields : fields.toBuilder().set(Reason.UNMARKED.field(), "?1").build();
        next.head(arrived.head.withFields(labeled), arrived.bodyLength);
        if (!isCanceled && start.length > 0) {
            next.data(Unpooled.wrappedBuffer(start));
        }
    }
}
