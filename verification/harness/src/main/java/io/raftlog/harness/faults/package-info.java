/** Fault-injecting wrappers that delay or drop the operations of a real storage or transport. */
@NullMarked
package io.raftlog.harness.faults;

import org.jspecify.annotations.NullMarked;
