/** The commands for the members of the cluster and for its backups. */
@NullMarked
package io.neurocache.neuroctl.cluster;

import org.jspecify.annotations.NullMarked;
