/**
 * Keeps one log's entries, and the tables that are derived from them, in memory and on disk.
 *
 * <ul>
 *   <li>Memory: {@code LogEntry} is a parsed entry. {@code EntryTail} keeps the newest entries in a
 *       {@code TailCache}.
 *   <li>Disk: {@code Journal} writes to the storage. At startup, {@code Recovery} reads the last
 *       {@code Checkpoint} and the entries after it.
 *   <li>Committed entries: {@code LogApplier} applies them to the {@code ReplicatedTables} of
 *       producers and subscriptions, and notifies a {@code CommitListener}.
 * </ul>
 */
@NullMarked
package io.raftlog.internal.replica.log;

import org.jspecify.annotations.NullMarked;
