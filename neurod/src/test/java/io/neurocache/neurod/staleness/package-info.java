/** Tests when expired responses are served. */
@NullMarked
package io.neurocache.neurod.staleness;

import org.jspecify.annotations.NullMarked;
