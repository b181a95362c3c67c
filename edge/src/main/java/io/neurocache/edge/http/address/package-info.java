/**
 * Hosts, ports, origins and ranges of IP addresses, as immutable values. A parser throws {@link
 * IllegalArgumentException} with a message that says what is accepted.
 */
package io.neurocache.edge.http.address;
