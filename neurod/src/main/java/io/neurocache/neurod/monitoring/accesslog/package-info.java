/**
 * The access log: one line for each response.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.monitoring.accesslog;

import org.jspecify.annotations.NullMarked;
