/**
 * A demo origin server for trying out the cache, along with an HTTP/3 client. This package is not
 * part of the daemon. Classes are thread-safe unless their documentation says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.neurod.demo;
