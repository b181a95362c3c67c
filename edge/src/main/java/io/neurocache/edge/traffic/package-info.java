/**
 * Counts the requests of clients by route, outcome and status.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.traffic;
