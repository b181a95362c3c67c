/**
 * The HTTP edge: assembles its parts and dispatches requests.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge;
