package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;

/**
 * The headers and tags that an application puts in its pages, and that a firewall's page lacks. A
 * preset supplies them. Implementations are thread-safe and do not block.
 */
public interface ApplicationMarks {
    /**
     * Returns whether a page has one of the marks.
     *
     * @param body the decoded start of the body, or an empty string to check only the headers
     */
    boolean areIn(Fields headers, String body);
}
