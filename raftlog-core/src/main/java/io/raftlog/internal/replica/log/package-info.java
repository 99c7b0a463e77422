/**
 * One log's entries and the tables that result from them, in memory and on the disk.
 *
 * <ul>
 *   <li>Entries: {@code LogEntry}; {@code EntryTail} with {@code TailCache} has the newest in
 *       memory.
 *   <li>Disk: {@code Journal} writes, {@code Recovery} reads at a start, which begins with the last
 *       {@code Checkpoint}.
 *   <li>Committed entries: {@code LogApplier} applies them to the {@code ReplicatedTables} of
 *       producers and subscriptions, and notifies a {@code CommitListener}.
 * </ul>
 */
@NullMarked
package io.raftlog.internal.replica.log;

import org.jspecify.annotations.NullMarked;
