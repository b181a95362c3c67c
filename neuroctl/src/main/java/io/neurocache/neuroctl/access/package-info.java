/** The commands for tokens and certificates. */
@NullMarked
package io.neurocache.neuroctl.access;

import org.jspecify.annotations.NullMarked;
