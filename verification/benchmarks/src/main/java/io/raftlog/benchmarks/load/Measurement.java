package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Contender.Description;
import org.jspecify.annotations.Nullable;

/**
 * The results of one run of one contender: throughput, latencies, costs and errors. Costs are those
 * of all three replicas and the load together.
 *
 * @param contender the contender's label
 * @param round the number of the round, from 1
 * @param payloadBytes size of each payload
 * @param inFlight the largest number of appends in flight
 * @param client the load and the flags
 * @param description the contender's name, version and settings
 * @param seconds duration of the measurement, without the warm-up
 * @param acknowledged appends acknowledged in that time
 * @param appendsPerSecond acknowledged appends per second
 * @param megabytesPerSecond acknowledged payload, in 10^6 bytes per second
 * @param p50Micros median latency from call to acknowledgement, in microseconds
 * @param p99Micros the 99th percentile of the latency
 * @param p999Micros the 99.9th percentile of the latency
 * @param maxMicros the longest latency
 * @param cpuMicrosPerAppend processor time for each acknowledged append
 * @param allocatedBytesPerAppend bytes allocated on the Java heap for each acknowledged append
 * @param gcMillis time used by garbage collectors
 * @param writtenPerPayloadByte bytes written for each acknowledged payload byte, the three replicas
 *     together; see {@link ProcessCounters}; null if the system does not report it
 * @param flushesPerSecond flushes of all disks; null if the system does not report it
 * @param appendedInAll number of appends, including the warm-up
 * @param failed number of failed appends
 * @param lost acknowledged records that a replica lacked at the end
 * @param duplicates records that a replica had more than once
 * @param foreign records of a replica that the load had not appended
 */
public record Measurement(
    String contender,
    int round,
    int payloadBytes,
    int inFlight,
    Client client,
    Description description,
    double seconds,
    long acknowledged,
    double appendsPerSecond,
    double megabytesPerSecond,
    double p50Micros,
    double p99Micros,
    double p999Micros,
    double maxMicros,
    double cpuMicrosPerAppend,
    double allocatedBytesPerAppend,
    long gcMillis,
    @Nullable Double writtenPerPayloadByte,
    @Nullable Double flushesPerSecond,
    long appendedInAll,
    long failed,
    long lost,
    long duplicates,
    long foreign) {

  /** Returns the total number of lost, duplicated and unexpected records. */
  public long unsound() {
    return lost + duplicates + foreign;
  }
}
