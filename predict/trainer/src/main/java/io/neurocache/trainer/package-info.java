/**
 * The program {@code neurod train}: trains GPT-2 and the agent on access logs with DJL, and writes
 * them to a file for the nodes if they beat the shipped ones.
 *
 * <p>It is a separate process with low priority. PyTorch takes about 400 MB, which only the end of
 * the process frees, and a crash in native code must not affect a node. All classes are confined to
 * one thread.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.trainer;
