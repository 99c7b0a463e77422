/**
 * What a cluster has agreed on: its members ({@code Roster}) and the logs that were created at run
 * time. {@code Catalog} is the state machine that decides, and {@code StoredCatalog} a node's copy
 * on its disk.
 */
@NullMarked
package io.raftlog.internal.cluster.catalog;

import org.jspecify.annotations.NullMarked;
