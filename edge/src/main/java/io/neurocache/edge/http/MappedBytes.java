package io.neurocache.edge.http;

/** Marks a buffer that is a view of a file. Queuing it for a client takes no memory. */
public interface MappedBytes {}
