/**
 * Blocking access to a storage, outside any replica: a node's copy of the catalog.
 *
 * <p>Depends on catalog, log, port and entry; backup and cluster depend on it.
 */
@NullMarked
package io.raftlog.internal.stored;

import org.jspecify.annotations.NullMarked;
