package io.raftlog;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * One member of a cluster, over all logs; see {@link Members#status}.
 *
 * @param node the member
 * @param address where this node reaches it
 * @param voting whether it votes in every log; if it did not answer, whether it is meant to
 * @param connected whether this node can reach it
 * @param problem why the last attempt to connect failed; empty when connected
 * @param behind how many committed records it lacks, in the logs whose leaders have answered; empty
 *     if one of them does not know
 * @param leads how many logs it leads; 0 if it did not answer
 */
public record MemberStatus(
    NodeId node,
    String address,
    boolean voting,
    boolean connected,
    Optional<String> problem,
    OptionalLong behind,
    int leads) {}
