package io.neurocache.edge.handler.write;

/**
 * Thrown if a purge request cannot be carried out. The message and the hint are complete sentences,
 * which are shown to both the client and the operator.
 */
final class PurgeRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    final int status;
    final String hint;

    PurgeRefusedException(int status, String message, String hint) {
        super(message, null, false, false);
        this.status = status;
        this.hint = hint;
    }

    /** Returns the body of the response to the client. */
    String text() {
        return "Nothing was purged. " + getMessage() + " " + hint;
    }

    /** Returns the exception for a purge request in an unsupported format. */
    static PurgeRefusedException unsupported(String message) {
        return new PurgeRefusedException(
                501,
                message,
                "Send PURGE with a URL, with a URL prefix followed by \".*\", or with tags in a"
                        + " Surrogate-Key header.");
    }
}
