/**
 * Configuration values of the edge: routes, origins, path patterns, addresses and limits.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.config;

import org.jspecify.annotations.NullMarked;
