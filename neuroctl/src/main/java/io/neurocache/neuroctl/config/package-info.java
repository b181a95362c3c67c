/** The commands for the origins.yaml that all nodes use. */
@NullMarked
package io.neurocache.neuroctl.config;

import org.jspecify.annotations.NullMarked;
