package io.neurocache.predict.nextkey;

import org.jspecify.annotations.Nullable;

/** The position of a client, as seen by a {@link CandidateSource}. Valid during its call only. */
public final class ClientPosition {
    private final KeyTable keyTable;
    private @Nullable Session session;

    ClientPosition(KeyTable keyTable) {
        this.keyTable = keyTable;
    }

    void set(Session where) {
        session = where;
    }

    /** Returns the number that identifies the client. */
    public long client() {
        return session == null ? 0 : session.client;
    }

    /** Returns the client's last key, or null if the key is no longer known. */
    public @Nullable String lastKey() {
        return session == null ? null : nameOf(session.keys[0]);
    }

    /** Returns the client's last page, or null. */
    public @Nullable String page() {
        return session == null ? null : nameOf(session.pages[0]);
    }

    private @Nullable String nameOf(int reference) {
        int slot = keyTable.slot(reference);
        return slot < 0 ? null : keyTable.name(slot);
    }
}
