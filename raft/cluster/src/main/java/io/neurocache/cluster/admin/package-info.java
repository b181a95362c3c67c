/** The JSON of a node's {@code /admin} API, as records that neurod writes and neuroctl reads. */
@NullMarked
package io.neurocache.cluster.admin;

import org.jspecify.annotations.NullMarked;
