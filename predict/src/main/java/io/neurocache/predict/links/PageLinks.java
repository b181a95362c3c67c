package io.neurocache.predict.links;

import io.neurocache.base.LruTable;
import io.neurocache.predict.nextkey.CandidateCollector;
import io.neurocache.predict.nextkey.CandidateSource;
import io.neurocache.predict.nextkey.ClientPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The links of recently filled pages and style sheets, as a source of candidates.
 *
 * <p>Offers the links of the client's last key, then those of its page, except targets that the
 * client has requested since the page. The category consists of the link's role and its position on
 * the page.
 *
 * <p>Safe from any thread. Fills write and the ranker reads, both rarely enough for a single lock.
 */
public final class PageLinks implements CandidateSource {
    private static final int MAX_LINKS = 64;
    private static final int DEPTHS = 4;

    private static final int LINK_BYTES = 28;

    private final LruTable<List<Link>> linksByPage;

    /**
     * Creates an empty source.
     *
     * @param maxBytes maximum size of the links; the least recently used page is dropped
     */
    public PageLinks(int maxBytes) {
        this.linksByPage = new LruTable<>(maxBytes);
    }

    /** Called after a page or style sheet has been filled; the targets of its links are keys. */
    public synchronized void filled(String key, List<Link> links) {
        List<Link> kept = List.copyOf(links.subList(0, Math.min(links.size(), MAX_LINKS)));
        int bytes =
                kept.stream().mapToInt(link -> LINK_BYTES + LruTable.bytesOf(link.target())).sum();
        linksByPage.put(key, kept, bytes);
    }

    @Override
    public synchronized void offer(
            ClientPosition clientPosition, CandidateCollector candidateCollector) {
        String last = clientPosition.lastKey();
        String page = clientPosition.page();
        offerLinks(last, candidateCollector);
        if (page != null && !page.equals(last)) {
            offerLinks(page, candidateCollector);
        }
    }

    private void offerLinks(@Nullable String key, CandidateCollector candidateCollector) {
        List<Link> links = key == null ? null : linksByPage.get(key);
        if (links == null) {
            return;
        }
        for (int i = 0; i < links.size() && !candidateCollector.isFull(); i++) {
            Link link = links.get(i);
            candidateCollector.addIfNotRequested(
                    link.target(), link.role().kind(), category(link.role(), i));
        }
    }

    /** Distinguishes four positions: the first link, the first four, the first 16, and the rest. */
    @SuppressWarnings("EnumOrdinal") // Categories are valid for this process only.
    private static int category(Role role, int position) {
        int depth = position == 0 ? 0 : position < 4 ? 1 : position < 16 ? 2 : 3;
        return role.ordinal() * DEPTHS + depth;
    }
}
