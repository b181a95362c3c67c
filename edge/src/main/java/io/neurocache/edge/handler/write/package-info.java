/**
 * PUT, DELETE and purges that clients request. Start at {@link
 * io.neurocache.edge.handler.write.ObjectApi}.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.handler.write;
