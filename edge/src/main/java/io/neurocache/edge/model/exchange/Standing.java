package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.StructuredDictionary.Item;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.Map;

/**
 * Describes with which other requests a request shares an origin that has reached {@code
 * max-requests}. The node at which the request enters the cluster decides this, and its peers
 * accept that decision. Clients can influence their standing, so it must never grant access to
 * anything.
 *
 * @param hasCookies whether the request has cookies. Such requests have a share of their own in
 *     each kind, because signed-in visitors have cookies and most scrapers do not.
 * @param group divides a {@linkplain Kind#isShared shared} kind into groups that take turns, such
 *     as one group for each user agent. It consists of printable ASCII characters other than quotes
 *     and backslashes.
 * @param isPatient whether the request keeps waiting in a crowded group. Other requests are sent
 *     back, because the node may have a stale response for them, or a way to improve their
 *     standing.
 */
public record Standing(Kind kind, boolean hasCookies, String group, boolean isPatient) {
    /** The standing of all requests to which no limit applies, and of the node's own requests. */
    public static final Standing KNOWN = new Standing(Kind.KNOWN, /* hasCookies= */ false, "");

    private static final int MAX_GROUP_CHARS = 256;

    /** The kinds of clients among which an origin's slots are divided. */
    public enum Kind {
        /** A client that has loaded a style sheet or an image. */
        KNOWN,
        /** An unknown client's write, upgrade or request with {@code Authorization}. */
        WRITER,
        /** A browser that has just proved itself, but has not received a page yet. */
        NEWCOMER,
        /** A request for a page from an unknown client that claims to be a browser. */
        BROWSER,
        /** A {@link #BROWSER} that found its kind crowded, and has not proved itself. */
        UNPROVEN,
        /** Any other request from an unknown client that claims to be a browser. */
        RESOURCE,
        /** A crawler, or a program that does not claim to be a browser. */
        TOOL;

        /**
         * Returns whether clients of this kind share by group. In the other kinds, each address has
         * a share of its own.
         */
        public boolean isShared() {
            return this != KNOWN && this != WRITER;
        }
    }

    /** Shortens the group's name, and replaces the characters that it may not contain. */
    public Standing {
        char[] name = group.substring(0, Math.min(group.length(), MAX_GROUP_CHARS)).toCharArray();
        for (int i = 0; i < name.length; i++) {
            if (name[i] < ' ' || name[i] > '~' || name[i] == '"' || name[i] == '\\') {
                name[i] = '?';
            }
        }
        group = new String(name);
    }

    /** Creates the standing of a request that has not been sent back yet. */
    public Standing(Kind kind, boolean hasCookies, String group) {
        this(kind, hasCookies, group, /* isPatient= */ false);
    }

    /** Returns the same standing for a request that keeps waiting in a crowded group. */
    public Standing patient() {
        return new Standing(kind, hasCookies, group, /* isPatient= */ true);
    }

    /**
     * Encodes this standing as further members of the {@code NeuroCache-Peer} header. A patient
     * request is never sent to a peer, so that flag is not encoded.
     */
    String toPeer() {
        return equals(KNOWN)
                ? ""
                : ", standing=\"%s\", group=\"%s\"%s"
                        .formatted(kind, group, hasCookies ? ", cookies" : "");
    }

    /** Decodes the result of {@link #toPeer}. */
    static Standing fromPeer(Map<String, Item> members) {
        if (members.get("standing") instanceof StringItem(String name)
                && members.get("group") instanceof StringItem(String group)) {
            for (Kind kind : Kind.values()) {
                if (kind.name().equals(name)) {
                    return new Standing(kind, members.containsKey("cookies"), group);
                }
            }
        }
        return KNOWN;
    }
}
