/**
 * The event bus of a node. An {@link io.neurocache.neurod.monitoring.events.journal.EventBus}
 * assigns ids to events, keeps the latest in a journal in memory and streams them to readers
 * (docs/reference/events.md). Its owner decides which events are published.
 */
@NullMarked
package io.neurocache.neurod.monitoring.events.journal;

import org.jspecify.annotations.NullMarked;
