package io.raftlog.simulation.checkers;

import java.util.List;

/**
 * One successful read. Failed reads prove nothing and are not recorded.
 *
 * @param session the node process on which the read was called
 * @param linearizable whether the read had to see all records that were acknowledged before it
 * @param fromOffset the first offset of the request
 * @param records the records that were returned
 * @param endOffset the end of the log according to the result, exclusive
 * @param invoked the time of the call
 * @param returned the time of the return
 */
public record Read(
    String session,
    boolean linearizable,
    long fromOffset,
    List<RecordKey> records,
    long endOffset,
    long invoked,
    long returned) {}
