package io.neurocache.edge.http.rules;

import java.util.List;

/**
 * The terms on which a response is shared. {@link SharingRules} sets them, and they are stored with
 * the response.
 *
 * @param storedFrom the least trusted sender whose response may be stored
 * @param includesSignedIn whether signed-in visitors may get the stored response
 * @param isForeign whether the response needs proof, and only others than the site's {@linkplain
 *     Witness#READER readers} have confirmed it
 */
public record SharingTerms(Sender storedFrom, boolean includesSignedIn, boolean isForeign) {
    /** The terms of an upload, or of a stated lifetime under {@code sharing: as-stated}. */
    public static final SharingTerms UNRESTRICTED = new SharingTerms(Sender.SIGNED_IN, true);

    /** The terms that allow the least. */
    public static final SharingTerms STRICTEST = new SharingTerms(Sender.NODE, false);

    /** All terms, indexed by their code. The codes are stored, so the order must not change. */
    private static final List<SharingTerms> BY_CODE =
            List.of(
                    STRICTEST,
                    new SharingTerms(Sender.NODE, true),
                    new SharingTerms(Sender.ANONYMOUS, false),
                    new SharingTerms(Sender.ANONYMOUS, true),
                    UNRESTRICTED,
                    new SharingTerms(Sender.NODE, false, true),
                    new SharingTerms(Sender.NODE, true, true));

    /** Creates terms that do not depend on who has confirmed the response. */
    public SharingTerms(Sender storedFrom, boolean includesSignedIn) {
        this(storedFrom, includesSignedIn, /* isForeign= */ false);
    }

    /**
     * Returns the terms that have the given {@link #code}, or the strictest terms if the code is
     * unknown.
     */
    public static SharingTerms ofCode(int code) {
        return BY_CODE.get(code >= 0 && code < BY_CODE.size() ? code : 0);
    }

    /** Returns a number from 0 to 7 that represents these terms in the store. */
    public int code() {
        return Math.max(0, BY_CODE.indexOf(this));
    }

    /** Returns whether the answer to this sender's request may be stored. */
    public boolean allowStoringFrom(Sender sender) {
        return sender.compareTo(storedFrom) >= 0;
    }

    /** Returns whether this sender may get the stored response. */
    public boolean allowServingTo(Sender sender) {
        return includesSignedIn || sender != Sender.SIGNED_IN;
    }

    /**
     * Returns whether the response is not a static file, and is cached only because of the node's
     * guess.
     */
    public boolean isGuessedPage() {
        return storedFrom == Sender.NODE && !includesSignedIn;
    }

    /** Returns the same terms for a response that only the node's own request may store. */
    public SharingTerms fromNodeOnly() {
        return new SharingTerms(Sender.NODE, includesSignedIn, isForeign);
    }
}
