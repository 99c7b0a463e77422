/** Moves failed records to a dead-letter log exactly once; see {@code DeadLetters}. */
@NullMarked
package io.raftlog.internal.handles.consume.deadletters;

import org.jspecify.annotations.NullMarked;
