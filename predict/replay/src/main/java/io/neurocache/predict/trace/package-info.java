/**
 * Request traces: which objects were requested, by whom and when, and how large they are.
 *
 * <pre>{@code
 * Trace trace = TraceReader.readAll(List.of(file), null, _ -> {}).getFirst();
 * for (int i = 0; i < trace.requests(); i++) {
 *     int key = trace.key(i);
 *     System.out.println(trace.time(i) + " " + trace.keyName(key) + " " + trace.size(key));
 * }
 * long tenth = trace.footprint() / 10;
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@NullMarked
package io.neurocache.predict.trace;

import org.jspecify.annotations.NullMarked;
