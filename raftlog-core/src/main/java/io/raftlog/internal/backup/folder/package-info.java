/**
 * Keeps a backup folder, which receives each entry once. {@code BackupFolder} describes the format,
 * and reads it. {@code FolderRun} adds a restore point, {@code BackupSchedule} does so
 * periodically, and {@code Ownership} decides which cluster may. Only {@code node} and the public
 * API may depend on this package.
 */
@NullMarked
package io.raftlog.internal.backup.folder;

import org.jspecify.annotations.NullMarked;
