/**
 * What a cluster has agreed on: its members ({@code Roster}) and the logs that were created at run
 * time. {@code Catalog} is the state machine that decides.
 *
 * <p>Depends on entry, core.state and port; stored and cluster depend on it.
 */
@NullMarked
package io.raftlog.internal.catalog;

import org.jspecify.annotations.NullMarked;
