/**
 * The program {@code neurod replay}: runs request traces through simulated caches, and reports
 * their hit ratios.
 */
@NullMarked
package io.neurocache.predict.replay;

import org.jspecify.annotations.NullMarked;
