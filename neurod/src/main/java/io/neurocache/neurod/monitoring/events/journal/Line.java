package io.neurocache.neurod.monitoring.events.journal;

/** A line of the journal, without its line break. Readers send it on as it is. */
record Line(long id, String type, long millis, int node, String text) {
    static final String SNAPSHOT = "snapshot";

    static Line of(long id, Event event) {
        return new Line(id, event.body().type(), event.millis(), event.node(), event.line(id));
    }

    /** Returns the JSON object for a server-sent event: the line without id and type. */
    String data() {
        return "{" + text.substring(text.indexOf("\"t\":"));
    }
}
