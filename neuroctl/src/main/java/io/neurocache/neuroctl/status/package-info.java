/** The commands that show the state of the cluster and its history. */
@NullMarked
package io.neurocache.neuroctl.status;

import org.jspecify.annotations.NullMarked;
