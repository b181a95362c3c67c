/** The commands for neuroctl's own settings. */
@NullMarked
package io.neurocache.neuroctl.context;

import org.jspecify.annotations.NullMarked;
