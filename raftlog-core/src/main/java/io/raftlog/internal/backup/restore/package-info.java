/**
 * Reads a backup folder: restores to a time ({@code RestoreTime}), reads records ({@code
 * FolderRecords}), and verifies the files ({@code FolderCheck}). Everything here blocks the
 * caller's thread. Only the public API and the command line may depend on this package.
 */
@NullMarked
package io.raftlog.internal.backup.restore;

import org.jspecify.annotations.NullMarked;
