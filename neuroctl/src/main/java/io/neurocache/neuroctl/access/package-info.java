/** The commands for tokens, logins and certificates. */
@NullMarked
package io.neurocache.neuroctl.access;

import org.jspecify.annotations.NullMarked;
