/**
 * The metadata that a cluster has agreed on: its members ({@code Roster}) and the logs that were
 * created at runtime. {@code Catalog} is the state machine that applies changes to this metadata,
 * and {@code StoredCatalog} keeps a copy on each node's disk.
 */
@NullMarked
package io.raftlog.internal.cluster.catalog;

import org.jspecify.annotations.NullMarked;
