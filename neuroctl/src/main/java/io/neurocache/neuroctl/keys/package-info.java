/** The commands for keys and values. */
@NullMarked
package io.neurocache.neuroctl.keys;

import org.jspecify.annotations.NullMarked;
