/** Encodes and signs X.509 certificates, for the edge and for {@code neuroctl cert init}. */
@NullMarked
package io.neurocache.base.x509;

import org.jspecify.annotations.NullMarked;
