/**
 * A demo origin to try the cache with, and small clients for HTTP/3 and the key-value store. Not
 * part of the daemon. Safe from any thread, unless a class says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.neurod.demo;
