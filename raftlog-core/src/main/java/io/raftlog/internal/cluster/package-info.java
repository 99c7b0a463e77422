/**
 * Logs and members that change at run time. {@code ClusterAgent} is the entry point.
 *
 * <ul>
 *   <li>Calls: {@code LogCalls}, {@code MemberCalls} and {@code StatusPolls}, through {@code
 *       CatalogClient}.
 *   <li>Bootstrapping the catalog: {@code CatalogLog}. The steps of a membership change: {@code
 *       ChangeDriver}.
 *   <li>This node's disk and replicas: {@code Reconciler}. Its connections: {@code AddressBook} and
 *       {@code Gossip}.
 * </ul>
 *
 * <p>Reads no clock and starts no thread, so the simulator runs it.
 */
@NullMarked
package io.raftlog.internal.cluster;

import org.jspecify.annotations.NullMarked;
