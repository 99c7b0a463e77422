/**
 * Changes the members of a simulated cluster. Start with {@link
 * io.raftlog.simulation.members.MemberChanges}. Only the runs depend on this package.
 */
@NullMarked
package io.raftlog.simulation.members;

import org.jspecify.annotations.NullMarked;
