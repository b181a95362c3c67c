/** What all commands use: their settings, their output, and the HTTP client for edges. */
@NullMarked
package io.neurocache.neuroctl.command;

import org.jspecify.annotations.NullMarked;
