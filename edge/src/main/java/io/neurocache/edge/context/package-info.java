/** What all parts of an edge share. Safe from any thread. */
package io.neurocache.edge.context;
