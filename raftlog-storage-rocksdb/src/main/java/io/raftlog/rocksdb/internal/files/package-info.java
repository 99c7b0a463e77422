/**
 * Identifies and locks the data directory, and has file operations that survive a power failure.
 * Not exported; the other packages of this module depend on it.
 */
@NullMarked
package io.raftlog.rocksdb.internal.files;

import org.jspecify.annotations.NullMarked;
