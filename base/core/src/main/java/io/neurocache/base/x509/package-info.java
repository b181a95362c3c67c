/** Reads, encodes and signs X.509 certificates and their keys, for all users of TLS. */
@NullMarked
package io.neurocache.base.x509;

import org.jspecify.annotations.NullMarked;
