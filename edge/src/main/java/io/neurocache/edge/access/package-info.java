/**
 * Access control for writes, purges and operator pages: local users, the bearer token and browser
 * sessions.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.access;
