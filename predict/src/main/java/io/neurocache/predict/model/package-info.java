/**
 * Trained models: the files written by a trainer, and the saved tables of the value model.
 *
 * <pre>{@code
 * ModelFile file = ModelFile.read(path);
 * System.out.println(Sha256.hex(file.toByteArray()));
 * }</pre>
 *
 * <p>Models arrive from other processes and nodes, so nothing in a file is trusted.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.model;
