/** The commands for prefetching and trained models. */
@NullMarked
package io.neurocache.neuroctl.predict;

import org.jspecify.annotations.NullMarked;
