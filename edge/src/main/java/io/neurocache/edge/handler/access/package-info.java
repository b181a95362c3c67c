/**
 * Access control for writes, purges and operator pages: bearer tokens, browser sessions, and the
 * rights of loopback clients.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.handler.access;
