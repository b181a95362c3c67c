/**
 * Implements a node's event bus. An {@link io.neurocache.neurod.monitoring.events.journal.EventBus}
 * assigns IDs to events, keeps the most recent events in an in-memory journal, and streams them to
 * clients as described in docs/reference/monitoring.md#events. The code that produces the events is
 * outside this package.
 */
@NullMarked
package io.neurocache.neurod.monitoring.events.journal;

import org.jspecify.annotations.NullMarked;
