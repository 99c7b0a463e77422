package io.raftlog;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the members of a running cluster, for all its logs at once. Get it from {@link
 * RaftLogNode#members}. Works on every member and any thread, and never blocks. Futures complete on
 * the node's callback executor.
 *
 * <p>One change runs at a time. Once agreed, it goes on even if the calling node stops. Its future
 * has no time limit, since a new node may need hours to catch up: {@link #status} says what it
 * waits for, and {@link #cancel} gives it up. Repeating a call is safe, and waits for the same
 * change.
 *
 * <p>The future of a change may fail with:
 *
 * <ul>
 *   <li>{@link IllegalArgumentException}: the node is unknown, the address is taken, or the cluster
 *       would have no voter or more than 31 members;
 *   <li>{@link IllegalStateException}: another change is under way, this one was cancelled, a
 *       member runs an older version, or the transport cannot reach new nodes;
 *   <li>a {@link RaftLogException}, as an append does, if no majority agrees in time or this node
 *       closes. The change may still happen.
 * </ul>
 */
public interface Members {
  /**
   * Adds a voter, or gives a learner the vote. The node votes only when it has caught up, so a
   * wrong address never costs the quorum.
   *
   * <p>Start the new node before or after this call. It needs an empty storage, the same logs in
   * its builder, and as members itself and at least one node of the cluster.
   *
   * @param nodeId the node's id
   * @param address where the other members reach it; 1 to 255 bytes of UTF-8
   * @return completes when the node votes in every log
   * @throws IllegalArgumentException when the id or the address is malformed
   */
  CompletableFuture<Void> add(String nodeId, String address);

  /**
   * Adds a learner, or takes the vote from a voter. A learner has all logs and serves all calls,
   * and no commit waits for it. It leads only briefly, if no voter can be elected during a change.
   *
   * @param nodeId the node's id
   * @param address as for {@link #add}
   * @return completes when the node has caught up, and votes in no log
   * @throws IllegalArgumentException when the id or the address is malformed
   */
  CompletableFuture<Void> addLearner(String nodeId, String address);

  /**
   * Removes a member, which may be this node, a leader, or down for good. The change waits until a
   * majority of the remaining voters is up. The removed node closes its logs, and keeps its data.
   * It needs an empty storage to be added again.
   *
   * @param nodeId the member
   * @return completes when no log needs the node, so that it can be stopped
   * @throws IllegalArgumentException when the id is malformed
   */
  CompletableFuture<Void> remove(String nodeId);

  /**
   * Adds a voter and removes a member in one change. With two equal ids it only changes that
   * member's address, which is refused while the member answers at its old one.
   *
   * @param oldNodeId the member that leaves
   * @param newNodeId the node that joins
   * @param address of the new node, as for {@link #add}
   * @return completes when both are done
   * @throws IllegalArgumentException when an id or the address is malformed
   */
  CompletableFuture<Void> replace(String oldNodeId, String newNodeId, String address);

  /**
   * Gives up the change that is under way, if there is one. Logs that have the new voters already
   * return to the old ones. If that waits for a node that is lost, remove or replace that node
   * meanwhile.
   *
   * @return completes when no change is under way
   */
  CompletableFuture<Void> cancel();

  /**
   * Asks all members for their state. Needs no majority, and waits up to a second for answers.
   *
   * @return the cluster as this node sees it
   */
  CompletableFuture<ClusterStatus> status();

  /**
   * The voters that this node's configured list of members lacks. A node that loses its storage has
   * only that list, so add them before the next start. Does not block.
   *
   * @return their ids, in order; empty if the list is up to date
   */
  default List<NodeId> unconfigured() {
    return List.of();
  }

  /**
   * Whether this node knows that it was removed. Its calls then fail with {@link
   * NodeClosedException}, also after a restart. The same holds for a node that has formed a second
   * cluster, once a member of the first has called it.
   *
   * @return whether it was removed
   */
  boolean isRemoved();
}
