/**
 * A log as a file: {@code LogExport} writes it and {@code LogImport} stores it for a new cluster.
 * {@code BackupWriter} describes the format. Everything here blocks the caller's thread.
 */
@NullMarked
package io.raftlog.internal.backup;

import org.jspecify.annotations.NullMarked;
