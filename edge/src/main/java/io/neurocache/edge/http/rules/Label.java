package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Storability.Reason;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node has found in the body of a response, in the form of a response header.
 *
 * <p>The caching rules look only at headers. The node that contacts the origin therefore reads the
 * body first, and labels the response with the result. The label travels and is stored with the
 * response, so that peers and revalidations come to the same decision.
 *
 * @param value the value of the header, which is empty if there is nothing to report
 */
public record Label(String value) {
    /** The name of the header. */
    public static final String FIELD = "NeuroCache-Inspection";

    /** The label of a response that the usual rules decide about. */
    public static final Label NONE = new Label("");

    /** The label of one of the {@link GuestPages}. */
    public static final Label GUEST_PAGE = new Label("guest-page");

    /** The label of a guest page that has a CSRF token, and is stored without its cookie. */
    public static final Label GUEST_PAGE_WITH_TOKEN = new Label("guest-page-with-token");

    private static final String AFTER = "; after=\"";

    private static final Set<Reason> DEFECTS =
            EnumSet.of(
                    Reason.INCOMPLETE,
                    Reason.UNMARKED,
                    Reason.UNCONFIRMED,
                    Reason.UNLIKE_VISITORS,
                    Reason.RANDOM_VALUE,
                    Reason.FORM,
                    Reason.CSRF_TOKEN,
                    Reason.REDIRECT_LOOP);

    /** Returns the label in a response's headers, or {@link #NONE}. */
    public static Label in(Fields response) {
        String value = response.first(FIELD);
        return value == null ? NONE : new Label(value);
    }

    /** Returns the label that keeps a response out of the cache for the given reason. */
    public static Label of(Reason defect) {
        return new Label(defect.detail());
    }

    /**
     * Returns the label of a page with a random value that changes with every render.
     *
     * @param textBefore the words that precede the value, without any quotes or backslashes
     */
    public static Label ofRandomValue(String textBefore) {
        return new Label(Reason.RANDOM_VALUE.detail() + AFTER + textBefore + '"');
    }

    /** Returns why the response must not be stored, or null if this label allows storing it. */
    public @Nullable Reason defect() {
        if (value.isEmpty()) {
            return null;
        }
        for (Reason defect : DEFECTS) {
            if (value.startsWith(defect.detail())) {
                return defect;
            }
        }
        return null;
    }

    /** Returns the words that precede a page's random value, or an empty string. */
    public String textBefore() {
        int start = value.indexOf(AFTER);
        return start < 0 ? "" : value.substring(start + AFTER.length()).replace("\"", "");
    }

    /**
     * Returns whether the response was rejected only because the node had not seen a visitor get
     * one like it. Another node may have seen that.
     */
    public boolean lacksConfirmation() {
        Reason defect = defect();
        return defect == Reason.UNCONFIRMED || defect == Reason.UNLIKE_VISITORS;
    }

    /** Returns whether the response may be something other than the URL's real content. */
    boolean isInDoubt() {
        Reason defect = defect();
        return defect == Reason.INCOMPLETE || defect == Reason.UNMARKED || lacksConfirmation();
    }

    /** Returns a response head that has this label and no other. */
    public ResponseHead applyTo(ResponseHead response) {
        Fields fields = response.fields();
        if (value.isEmpty() && !fields.contains(FIELD)) {
            return response;
        }
        Fields.Builder changed = fields.toBuilder().remove(FIELD);
        return response.withFields((value.isEmpty() ? changed : changed.add(FIELD, value)).build());
    }
}
