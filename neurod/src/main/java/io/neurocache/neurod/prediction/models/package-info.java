/** Selects and runs the models that forecast visits. */
@NullMarked
package io.neurocache.neurod.prediction.models;

import org.jspecify.annotations.NullMarked;
