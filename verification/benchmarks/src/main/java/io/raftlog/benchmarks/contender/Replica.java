package io.raftlog.benchmarks.contender;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One running replica of a contender. {@link Starter#start} starts it; it is closed once. */
public interface Replica extends AutoCloseable {
  /** Starts replicas of one contender. */
  interface Starter {
    /**
     * Starts a replica with the data that it has on disk. Blocks until the replica is running, but
     * does not wait for a leader.
     *
     * @param seat the replica's place in the cluster
     * @param applied records the applied entries, if this replica's log is not read back
     * @return the replica
     * @throws Exception if the replica cannot start
     */
    Replica start(Seat seat, AppliedNumbers applied) throws Exception;
  }

  /** The settings that decide when a leader is considered dead, with their values. */
  Map<String, String> timing();

  /** Whether this replica is the leader, as far as it knows. */
  boolean leads();

  /**
   * Whether this replica accepts appends now. The default is {@link #leads}, for contenders whose
   * followers reject appends.
   */
  default boolean takesAppends() {
    return leads();
  }

  /**
   * Appends a record. Called by one thread.
   *
   * @param payload belongs to the replica from now on
   * @return completes when the record is acknowledged
   */
  CompletableFuture<?> append(byte[] payload);

  /** The number of records that this replica has. */
  long records();

  /**
   * Returns which records this replica has. Blocks.
   *
   * @param payloads the payloads of the load
   * @return the numbers of the records so far
   */
  SeenNumbers seen(Payloads payloads);

  /** Stops the replica. Blocks. */
  @Override
  void close();
}
