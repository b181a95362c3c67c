/**
 * Certificates by ACME for the hosts of sites. The leader orders them from the authority and stores
 * them, sealed, in the replicated key-value store, from which every node takes them.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.cluster.acme;

import org.jspecify.annotations.NullMarked;
