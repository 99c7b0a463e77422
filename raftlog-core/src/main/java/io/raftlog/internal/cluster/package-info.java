/**
 * Creates and deletes logs, and changes the cluster's members, at runtime. The <i>catalog</i> is
 * the internal state machine that stores this metadata, and the <i>roster</i> is its member list.
 * {@code ClusterAgent} is the entry point.
 *
 * <ul>
 *   <li>Calls: {@code LogCalls}, {@code MemberCalls} and {@code StatusPolls}, through {@code
 *       CatalogClient}.
 *   <li>Bootstrapping the catalog: {@code CatalogLog}. The steps of a membership change: {@code
 *       ChangeDriver}.
 *   <li>This node's disk and replicas: {@code Reconciler}. Its connections: {@code AddressBook} and
 *       {@code Gossip}.
 *   <li>Logs that only some members declare: {@code Declarations}.
 * </ul>
 *
 * <p>The package reads no system clock and starts no thread, so the simulator can run it.
 */
@NullMarked
package io.raftlog.internal.cluster;

import org.jspecify.annotations.NullMarked;
