/**
 * Authentication on the Raft port: the cluster's secret and its certificates. Depends only on the
 * JDK and not on sockets, so that the client can use it too.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
package io.neurocache.raft.auth;
