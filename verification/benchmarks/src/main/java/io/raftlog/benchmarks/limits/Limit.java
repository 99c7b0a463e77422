package io.raftlog.benchmarks.limits;

/**
 * The raw performance of the host's disk or network, measured without a replicated log.
 *
 * @param name the kind of limit
 * @param round the number of the round, from 1
 * @param batchBytes size of each operation, in bytes
 * @param writers the number of threads that run the operation at the same time, each with its own
 *     file or database
 * @param perSecond operations per second, all writers together
 * @param p50Micros median time of one operation, in microseconds
 * @param p99Micros the 99th percentile of that time
 */
public record Limit(
    Name name,
    int round,
    int batchBytes,
    int writers,
    double perSecond,
    double p50Micros,
    double p99Micros) {
  /** The kinds of limits. */
  public enum Name {
    /** Overwriting 512 bytes, followed by {@code fdatasync}. */
    FDATASYNC,
    /** A hundred bytes over a loopback connection and back, between two threads that block. */
    LOOPBACK_ROUND_TRIP,
    /** A synced write batch of RocksDB with one value. */
    ROCKSDB_BATCH,
    /** Computing a checksum, overwriting the next bytes of a preallocated file, and a sync. */
    PREALLOCATED_FILE,
    /**
     * A synced batch in a local RocksDB and in the faster of two remote ones, which receive it over
     * loopback.
     */
    ROCKSDB_QUORUM,
    /** Like {@link #ROCKSDB_QUORUM}, with three preallocated files. */
    FILE_QUORUM
  }

  /** The throughput of all writers together, in 10^6 bytes per second. */
  public double megabytesPerSecond() {
    return perSecond * batchBytes / 1e6;
  }
}
