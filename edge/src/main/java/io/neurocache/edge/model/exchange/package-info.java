/** A request and its response in one form for all HTTP versions. */
package io.neurocache.edge.model.exchange;
