/** A Spring application with many starters beside raftlog's. Start at {@code Shop}. */
@NullMarked
package io.raftlog.starters;

import org.jspecify.annotations.NullMarked;
