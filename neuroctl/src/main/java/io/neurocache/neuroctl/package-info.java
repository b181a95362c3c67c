/**
 * The program {@code neuroctl}: finds the command, parses its arguments and reports its errors.
 * Help, completion and the manual are generated from the annotations of the commands.
 *
 * <p>To add a command, write an {@link io.neurocache.neuroctl.command.Action} in the package of its
 * group, and list it in {@link io.neurocache.neuroctl.Commands}. Commands on one subject are nested
 * in a sealed interface with what they share. All packages are confined to the main thread, unless
 * a class says otherwise.
 */
@NullMarked
package io.neurocache.neuroctl;

import org.jspecify.annotations.NullMarked;
