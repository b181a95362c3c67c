/**
 * Configuration values of the edge: routes, origins, path patterns, addresses and limits.
 *
 * <p>A parser throws {@link IllegalArgumentException} with a message for the operator. Unless a
 * class says otherwise, it is immutable.
 */
@NullMarked
package io.neurocache.edge.model.config;

import org.jspecify.annotations.NullMarked;
