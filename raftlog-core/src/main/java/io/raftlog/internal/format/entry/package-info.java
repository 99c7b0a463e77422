/**
 * The byte layout of an entry, which is the same in memory, on the wire and on disk. Start with
 * {@link io.raftlog.internal.format.entry.EntryLayout}.
 */
@NullMarked
package io.raftlog.internal.format.entry;

import org.jspecify.annotations.NullMarked;
