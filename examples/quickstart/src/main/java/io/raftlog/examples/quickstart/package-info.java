/**
 * Shows that a three-node log survives a restart of its leader. Start with {@link
 * io.raftlog.examples.quickstart.Quickstart}.
 */
@NullMarked
package io.raftlog.examples.quickstart;

import org.jspecify.annotations.NullMarked;
