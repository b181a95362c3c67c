/**
 * Who requests what: counts and a sample of the requests of each site, and the top lists that are
 * computed from them.
 */
package io.neurocache.neurod.monitoring.traffic;
