/**
 * A log as a file: {@code LogExport} writes it and {@code LogImport} stores it for a new cluster.
 * {@code BackupWriter} describes the format. {@code StoredLog} reads a stopped node's log for the
 * command line. {@code ClusterArchive} puts all logs of a cluster into one file, and {@code
 * ClusterRestore} stores them. Everything here blocks the caller's thread.
 */
@NullMarked
package io.raftlog.internal.backup;

import org.jspecify.annotations.NullMarked;
