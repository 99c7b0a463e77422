/**
 * The way of a read: {@code LogReader} takes it on the caller's thread and serves it from {@code
 * CommittedRecords} if it can. Otherwise it waits in {@code WaitingReads}, for a record or for
 * {@code ReadRounds}, which confirm with a leader what is committed.
 */
@NullMarked
package io.raftlog.internal.replica.read;

import org.jspecify.annotations.NullMarked;
