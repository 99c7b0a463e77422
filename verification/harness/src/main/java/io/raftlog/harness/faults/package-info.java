/**
 * Fault-injecting wrappers that delay or drop the operations of a real storage, transport or TCP
 * connection.
 */
@NullMarked
package io.raftlog.harness.faults;

import org.jspecify.annotations.NullMarked;
