/** Hosts, ports, origins and ranges of IP addresses, as immutable values. */
package io.neurocache.edge.address;
