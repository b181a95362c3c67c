/**
 * The configuration: flags, environment variables, nodes.yaml and origins.yaml, parsed into
 * records. One run reports all errors, each with its source.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the thread that reads the configuration, unless it says otherwise.
 */
@NullMarked
package io.neurocache.neurod.common.config;

import org.jspecify.annotations.NullMarked;
