package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.reasons.Reason;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node has found in the body of a response, in the form of a response header.
 *
 * <p>The caching rules look only at headers. The node that contacts the origin therefore reads the
 * body first, and labels the response with the result. The label travels and is stored with the
 * response, so that peers and revalidations come to the same decision.
 *
 * @param value the value of the header, which is empty if there is nothing to report. It is a word,
 *     which may be followed by parameters.
 */
public record Label(String value) {
    /** The name of the header. */
    public static final String FIELD = "NeuroCache-Inspection";

    /** The label of a response that the usual rules decide about. */
    public static final Label NONE = new Label("");

    /** Means the same as {@link #NONE}, but can have parameters. */
    private static final Label READ = new Label("read");

    /** The label of one of the {@link GuestPages}. */
    public static final Label GUEST_PAGE = new Label("guest");

    private static final Set<Reason> DEFECTS =
            EnumSet.of(
                    Reason.INCOMPLETE,
                    Reason.UNMARKED,
                    Reason.UNCONFIRMED,
                    Reason.UNLIKE_VISITORS,
                    Reason.RANDOM_VALUE,
                    Reason.FORM,
                    Reason.SET_COOKIE,
                    Reason.QUERY,
                    Reason.REDIRECT_LOOP);

    /**
     * Where two renders of a page differ.
     *
     * @param textsBefore the words before each differing value, in the order of the page. They have
     *     no punctuation other than hyphens and underscores.
     * @param canBeIgnored whether the renders would match with these texts in {@code ignore-random}
     */
    public record Difference(List<String> textsBefore, boolean canBeIgnored) {
        /** The value for a response about which nothing more is known. */
        public static final Difference UNKNOWN = new Difference(List.of(), false);

        public Difference {
            textsBefore = List.copyOf(textsBefore);
        }

        /** Returns the words before the first difference, or an empty string. */
        public String first() {
            return textsBefore.isEmpty() ? "" : textsBefore.getFirst();
        }
    }

    /** Returns the label in a response's headers, or {@link #NONE}. */
    public static Label in(Fields response) {
        String value = response.first(FIELD);
        return value == null ? NONE : new Label(value);
    }

    /** Returns the label that keeps a response out of the cache for the given reason. */
    public static Label of(Reason defect) {
        return new Label(defect.code());
    }

    /** Returns whether both labels are the same apart from their parameters. */
    public boolean is(Label other) {
        return word().equals(other.word());
    }

    private String word() {
        return value.substring(0, Tokens.indexOf(value, ';', 0, value.length()));
    }

    /** Returns why the response must not be stored, or null if this label allows storing it. */
    public @Nullable Reason defect() {
        if (value.isEmpty()) {
            return null;
        }
        String word = word();
        for (Reason defect : DEFECTS) {
            if (word.equals(defect.code())) {
                return defect;
            }
        }
        return null;
    }

    /** Adds the fingerprint with which the next refresh is compared. It must have no quotes. */
    public Label withProof(String fingerprint) {
        return with("proof", fingerprint);
    }

    /** Returns the fingerprint of a confirmed response, or an empty string. */
    public String proof() {
        return parameter("proof");
    }

    /** Adds who has confirmed the response, unless that is a reader. */
    public Label confirmedBy(Witness witness) {
        return witness == Witness.READER
                ? this
                : with("by", witness == Witness.RELATIVE ? "relatives" : "others");
    }

    /** Returns who has confirmed a response that may be stored. */
    public Witness witness() {
        return switch (value.isEmpty() ? "" : parameter("by")) {
            case "" -> Witness.READER;
            case "relatives" -> Witness.RELATIVE;
            default -> Witness.OTHER;
        };
    }

    /** Returns whether only others than the site's readers have confirmed the response. */
    public boolean isForeign() {
        return witness() != Witness.READER;
    }

    /** Adds where the page's renders differ. */
    public Label with(Difference difference) {
        return with(
                difference.canBeIgnored ? "values-after" : "after",
                String.join(",", difference.textsBefore));
    }

    /** Returns where the page's renders differ, or {@link Difference#UNKNOWN}. */
    public Difference difference() {
        String values = parameter("values-after");
        return new Difference(Tokens.list(values + parameter("after")), !values.isEmpty());
    }

    private Label with(String name, String text) {
        return text.isEmpty()
                ? this
                : new Label(
                        (value.isEmpty() ? READ : this).value + "; " + name + "=\"" + text + '"');
    }

    private String parameter(String name) {
        String opening = "; " + name + "=\"";
        int at = value.indexOf(opening);
        int start = at + opening.length();
        return at < 0
                ? ""
                : value.substring(start, Tokens.indexOf(value, '"', start, value.length()));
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

    /**
     * Returns whether the response is a whole page that cannot take the place of the given copy,
     * which must therefore no longer be served.
     */
    public boolean retires(Fields copy) {
        Reason defect = defect();
        return defect != null
                && defect != Reason.INCOMPLETE
                && defect != Reason.UNMARKED
                && MediaTypes.isHtml(copy)
                && !in(copy).proof().isEmpty();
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
