package io.raftlog.admin.internal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an erasure on one node. Until it is done, the caller polls the same node with the
 * ticket.
 *
 * @param node the id of the node that erases
 * @param done whether the node has confirmed that its files no longer contain the records
 * @param remainingBytes an estimate of the bytes that the storage still has to read or rewrite;
 *     null while the storage is not erasing
 * @param unconfiguredLogs the logs that the node stores but does not run; null until the erasure is
 *     done, if there are none, or if the node's version does not report them
 */
public record ErasureView(
    String node,
    String ticket,
    boolean done,
    @Nullable Long remainingBytes,
    @Nullable List<String> unconfiguredLogs) {}
