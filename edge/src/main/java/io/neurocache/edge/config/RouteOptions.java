package io.neurocache.edge.config;

import org.jspecify.annotations.Nullable;

/**
 * The rules of a route that most routes do not have.
 *
 * <p>Immutable; safe from any thread.
 *
 * @param conditions what the route requires of a request besides its host and path
 * @param keyNormalizer which parts of the URL select the stored response
 * @param access who may use the route
 * @param redirect where clients are sent; null to serve them
 * @param rewrite how the path changes on its way to the origin; null for not at all
 * @param requestFields changes to requests. The cache does not see the values of the client, and
 *     the origin gets the new ones
 * @param responseFields changes to responses on their way to the client. They do not affect how
 *     responses are stored
 */
public record RouteOptions(
        Conditions conditions,
        KeyNormalizer keyNormalizer,
        AccessRules access,
        @Nullable Redirect redirect,
        @Nullable UrlChange rewrite,
        FieldChanges requestFields,
        FieldChanges responseFields) {
    /** No rules. */
    public static final RouteOptions NONE = new RouteOptions(Conditions.NONE, KeyNormalizer.NONE);

    /** Creates options that only select requests and stored responses. */
    public RouteOptions(Conditions conditions, KeyNormalizer keyNormalizer) {
        this(
                conditions,
                keyNormalizer,
                AccessRules.NONE,
                null,
                null,
                FieldChanges.NONE,
                FieldChanges.NONE);
    }

    /**
     * A redirect.
     *
     * @param status 301, 302, 303, 307 or 308
     */
    public record Redirect(int status, UrlChange change) {}

    /** Returns a text that differs if origins get other requests, or those of other visitors. */
    String originText() {
        return conditions
                + (rewrite == null ? "" : " " + rewrite)
                + (requestFields.equals(FieldChanges.NONE) ? "" : " " + requestFields);
    }
}
