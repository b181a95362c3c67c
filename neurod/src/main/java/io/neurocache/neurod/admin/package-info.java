/**
 * The operator endpoints of a node: health, metrics, events, the dashboard and its API.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.admin;

import org.jspecify.annotations.NullMarked;
