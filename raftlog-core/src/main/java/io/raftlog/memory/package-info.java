/**
 * A storage and a transport in memory, for trying out raftlog and for an application's own tests:
 * start with {@link io.raftlog.memory.MemoryNetwork} and {@link io.raftlog.memory.MemoryStorage}.
 * {@link io.raftlog.memory.StateMachineCheck} tests a state machine. Depends only on the API and
 * the SPIs.
 */
@NullMarked
package io.raftlog.memory;

import org.jspecify.annotations.NullMarked;
