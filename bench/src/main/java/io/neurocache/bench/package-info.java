/**
 * A load generator for key-value servers: NeuroCache, Redis and etcd.
 *
 * <p>One thread drives all connections, so that the generator uses at most one core of the machine.
 * All servers are measured by the same code; only the protocols differ.
 */
@NullMarked
package io.neurocache.bench;

import org.jspecify.annotations.NullMarked;
