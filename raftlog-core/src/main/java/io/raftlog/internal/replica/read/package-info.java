/**
 * The read path. {@code LogReader} accepts a read on the caller's thread, and serves it from {@code
 * CommittedRecords} if it can. Otherwise the read waits in {@code WaitingReads}, for a new record
 * or for {@code ReadRounds} to confirm the commit index with a leader.
 */
@NullMarked
package io.raftlog.internal.replica.read;

import org.jspecify.annotations.NullMarked;
