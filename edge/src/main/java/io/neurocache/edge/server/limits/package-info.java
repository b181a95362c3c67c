/**
 * What clients may make a server hold or wait for, and the accounts that enforce it.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to its event loop, unless it says otherwise.
 */
package io.neurocache.edge.server.limits;
