/** Implements the appends of the {@code RaftLogTemplate}. Not for applications. */
@NullMarked
package io.raftlog.spring.internal.template;

import org.jspecify.annotations.NullMarked;
