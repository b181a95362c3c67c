/** The commands for cached objects. */
@NullMarked
package io.neurocache.neuroctl.cache;

import org.jspecify.annotations.NullMarked;
