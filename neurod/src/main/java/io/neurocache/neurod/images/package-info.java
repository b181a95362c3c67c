/**
 * Converts images to AVIF with the system's libvips, in a confined child process.
 *
 * <p>{@link ConverterSupervisor} and {@link ConverterProcess} run in the node, and trust nothing
 * that the child sends after it has seen an image. All other classes run only in the child, which
 * starts at {@link ConverterMain}.
 */
@NullMarked
package io.neurocache.neurod.images;

import org.jspecify.annotations.NullMarked;
