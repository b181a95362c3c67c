/**
 * Extends the server simulation with a real edge and slab on every server, and checks the responses
 * that clients receive. See docs/internals/testing.md.
 */
package io.neurocache.neurod.sim;
