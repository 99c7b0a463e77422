/**
 * Exports logs to files, and imports them. {@code LogExport} writes one log to a file, and {@code
 * LogImport} stores that file for a new cluster. {@code BackupWriter} describes the format. {@code
 * StoredLog} reads a stopped node's log for the command line. {@code ClusterArchive} is a file with
 * all logs of a cluster, and {@code ClusterRestore} stores them on a node. Everything here blocks
 * the caller's thread.
 */
@NullMarked
package io.raftlog.internal.backup;

import org.jspecify.annotations.NullMarked;
