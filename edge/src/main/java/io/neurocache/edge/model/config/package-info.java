/**
 * The node's configuration, including its sites, routes, origins, listeners and limits.
 *
 * <p>Parsers reject invalid values with an {@link IllegalArgumentException} whose message is shown
 * to the operator. Classes in this package are immutable unless documented otherwise.
 */
@NullMarked
package io.neurocache.edge.model.config;

import org.jspecify.annotations.NullMarked;
