/** Immutable patterns for paths and names: matched without backtracking, and compared. */
package io.neurocache.edge.http.glob;
