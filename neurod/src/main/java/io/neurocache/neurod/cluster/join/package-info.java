/**
 * The node's side of joining and leaving a cluster: invitations, and discovery by DNS. All work
 * blocks, and runs on virtual threads.
 */
@NullMarked
package io.neurocache.neurod.cluster.join;

import org.jspecify.annotations.NullMarked;
