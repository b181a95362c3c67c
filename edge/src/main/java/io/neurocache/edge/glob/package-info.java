/**
 * Patterns for paths and names: matched without backtracking, and compared with each other. Safe
 * from any thread.
 */
package io.neurocache.edge.glob;
