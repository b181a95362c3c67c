/**
 * The event bus of a node. An {@link io.neurocache.neurod.events.journal.EventBus} assigns ids to
 * events, writes them to a journal of bounded size and streams them to readers, live or from the
 * past (docs/reference/events.md). Its owner decides which events are published.
 *
 * <pre>{@code
 * EventBus events =
 *         new EventBus(directory, JournalLimits.DEFAULT, node, projection, clock, System::nanoTime);
 * events.start(now -> ...);
 * events.publish(new EventBody.Annotation("deployed"));
 * events.stream(exchange);           // GET /wire
 * events.history(exchange);          // GET /wire/history
 * events.close();                    // ends all readers
 * }</pre>
 */
@NullMarked
package io.neurocache.neurod.events.journal;

import org.jspecify.annotations.NullMarked;
