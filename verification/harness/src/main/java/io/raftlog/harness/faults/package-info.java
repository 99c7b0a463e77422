/** Wrappers of a real storage and a real transport that delay or drop what passes. */
@NullMarked
package io.raftlog.harness.faults;

import org.jspecify.annotations.NullMarked;
