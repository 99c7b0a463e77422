package io.raftlog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Configures the timing and limits of a log. Immutable. The defaults suit a local network and
 * ordinary disks. All nodes should have the same options, but different ones do not endanger the
 * log.
 */
public final class LogOptions {
  /**
   * How long a follower waits for a message of its leader before it calls for an election. Each
   * wait is random, from one to two times this long. 500 ms: five heartbeats, so that a garbage
   * collection or a delayed packet does not cost a leader its role.
   */
  public static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofMillis(500);

  /**
   * How often an idle leader sends heartbeats. 100 ms: 40 messages a second among three nodes. The
   * heartbeats of all logs that a node leads are sent together. When a leader's connections break,
   * its followers call for an election one after the other, this far apart.
   */
  public static final Duration DEFAULT_HEARTBEAT_INTERVAL = Duration.ofMillis(100);

  /**
   * How long an append may be in flight before it fails. 30 s: longer than any election, so that
   * appends fail only when a majority is lost.
   */
  public static final Duration DEFAULT_APPEND_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The longest payload, in bytes. 1 MiB: store larger data in a file, and append the file's name.
   */
  public static final int DEFAULT_MAX_PAYLOAD_BYTES = 1 << 20;

  /**
   * The largest batch, in bytes, and so the largest list of payloads. 2 MiB: large enough to be
   * worth an fsync. A list also counts 82 bytes, the producer id and 9 bytes for each record. A
   * {@link Message} also counts its key and headers, 5 bytes for itself and 5 for each header.
   */
  public static final int DEFAULT_MAX_BATCH_BYTES = 2 << 20;

  /**
   * The most bytes of appends in flight, which are those called on this node that have no outcome
   * yet. 64 MiB, or an eighth of the JVM's maximum heap if that is less, but at least 16 MiB. All
   * logs of a node together may have an eighth of the heap in flight. Each {@link Producer} may
   * hold as many bytes again, of appends that it has to repeat.
   */
  public static final long DEFAULT_MAX_IN_FLIGHT_BYTES =
      fitting(64L << 20, Runtime.getRuntime().maxMemory() / 8);

  /** The most appends in flight on this node. 65,536. */
  public static final int DEFAULT_MAX_IN_FLIGHT_APPENDS = 1 << 16;

  /**
   * The most reads that may wait on this node, for records or for a leader. 65,536: they take about
   * 32 MB of memory.
   */
  public static final int DEFAULT_MAX_WAITING_READS = 1 << 16;

  /**
   * The most bytes of durable entries that are cached for readers and followers. The cache holds
   * the newest entries. 32 MiB, or a sixteenth of the JVM's maximum heap if that is less, but at
   * least 16 MiB. All logs of a node together cache a sixteenth of the heap. Up to this default, a
   * busy log caches less while no reader or follower is behind.
   */
  public static final long DEFAULT_CACHE_BYTES =
      fitting(32L << 20, Runtime.getRuntime().maxMemory() / 16);

  /**
   * How many producers the log remembers. 10,000. The number is fixed when the log is formed. See
   * {@link Builder#maxProducers}.
   */
  public static final int DEFAULT_MAX_PRODUCERS = 10_000;

  /**
   * How long the log remembers an idle producer. 7 days, counted while the log has a leader;
   * afterwards the producer's id is unknown. The time is fixed when the log is formed. See {@link
   * Builder#producerExpiry}.
   */
  public static final Duration DEFAULT_PRODUCER_EXPIRY = Duration.ofDays(7);

  /** The largest batch that can be configured: half a frame. */
  private static final int LARGEST_BATCH_BYTES = 16 << 20;

  /**
   * The highest limit for bytes in flight. 1 TiB: more than memory holds, and small enough to be
   * multiplied without overflow.
   */
  private static final long MOST_IN_FLIGHT_BYTES = 1L << 40;

  /**
   * The longest time that can be configured. 100 years: the sum of two still fits into 64 bits of
   * nanoseconds.
   */
  private static final Duration LONGEST_TIME = Duration.ofDays(36_500);

  /** The highest limit for producers: a checkpoint can hold this many with the longest ids. */
  private static final int MOST_PRODUCERS = 150_000;

  /** The bytes that a batch needs beside one payload of maximum length. */
  private static final int BATCH_OVERHEAD_BYTES = 1024;

  /** All defaults. */
  public static final LogOptions DEFAULT = builder().build();

  private final Builder values;

  private LogOptions(Builder values) {
    this.values = values;
  }

  /** A default that a small heap can hold, and that is never less than the largest batch. */
  static long fitting(long usualBytes, long shareBytes) {
    return Math.max(LARGEST_BATCH_BYTES, Math.min(usualBytes, shareBytes));
  }

  /**
   * Creates a builder with the default options.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * See {@link #DEFAULT_ELECTION_TIMEOUT}.
   *
   * @return the shortest election timeout
   */
  public Duration electionTimeout() {
    return values.electionTimeout;
  }

  /**
   * See {@link #DEFAULT_HEARTBEAT_INTERVAL}.
   *
   * @return the heartbeat interval
   */
  public Duration heartbeatInterval() {
    return values.heartbeatInterval;
  }

  /**
   * See {@link #DEFAULT_APPEND_TIMEOUT}.
   *
   * @return the time limit of an append
   */
  public Duration appendTimeout() {
    return values.appendTimeout;
  }

  /**
   * See {@link #DEFAULT_MAX_PAYLOAD_BYTES}.
   *
   * @return bytes
   */
  public int maxPayloadBytes() {
    return values.maxPayloadBytes;
  }

  /**
   * See {@link #DEFAULT_MAX_BATCH_BYTES}.
   *
   * @return bytes
   */
  public int maxBatchBytes() {
    return values.maxBatchBytes;
  }

  /**
   * See {@link #DEFAULT_MAX_IN_FLIGHT_BYTES}.
   *
   * @return bytes
   */
  public long maxInFlightBytes() {
    return values.maxInFlightBytes;
  }

  /**
   * See {@link #DEFAULT_MAX_IN_FLIGHT_APPENDS}.
   *
   * @return appends
   */
  public int maxInFlightAppends() {
    return values.maxInFlightAppends;
  }

  /**
   * See {@link #DEFAULT_MAX_WAITING_READS}.
   *
   * @return reads
   */
  public int maxWaitingReads() {
    return values.maxWaitingReads;
  }

  /**
   * See {@link #DEFAULT_CACHE_BYTES}.
   *
   * @return bytes
   */
  public long cacheBytes() {
    return values.cacheBytes;
  }

  /** {@return what the log keeps; see {@link Builder#retention}} */
  public Retention retention() {
    return values.retention;
  }

  /** {@return whether records are compressed; see {@link Builder#compression}} */
  public Compression compression() {
    return values.compression;
  }

  /**
   * See {@link #DEFAULT_MAX_PRODUCERS}.
   *
   * @return producers
   */
  public int maxProducers() {
    return values.maxProducers;
  }

  /**
   * See {@link #DEFAULT_PRODUCER_EXPIRY}.
   *
   * @return how long an idle producer is remembered
   */
  public Duration producerExpiry() {
    return values.producerExpiry;
  }

  /** Collects options; {@link #build} checks them as a whole. Not thread-safe. */
  public static final class Builder {
    private Duration electionTimeout = DEFAULT_ELECTION_TIMEOUT;
    private Duration heartbeatInterval = DEFAULT_HEARTBEAT_INTERVAL;
    private Duration appendTimeout = DEFAULT_APPEND_TIMEOUT;
    private int maxPayloadBytes = DEFAULT_MAX_PAYLOAD_BYTES;
    private int maxBatchBytes = DEFAULT_MAX_BATCH_BYTES;
    private long maxInFlightBytes = DEFAULT_MAX_IN_FLIGHT_BYTES;
    private int maxInFlightAppends = DEFAULT_MAX_IN_FLIGHT_APPENDS;
    private int maxWaitingReads = DEFAULT_MAX_WAITING_READS;
    private long cacheBytes = DEFAULT_CACHE_BYTES;
    private Retention retention = Retention.FOREVER;
    private Compression compression = Compression.AUTO;
    private int maxProducers = DEFAULT_MAX_PRODUCERS;
    private Duration producerExpiry = DEFAULT_PRODUCER_EXPIRY;

    private Builder() {}

    private Builder(Builder from) {
      electionTimeout = from.electionTimeout;
      heartbeatInterval = from.heartbeatInterval;
      appendTimeout = from.appendTimeout;
      maxPayloadBytes = from.maxPayloadBytes;
      maxBatchBytes = from.maxBatchBytes;
      maxInFlightBytes = from.maxInFlightBytes;
      maxInFlightAppends = from.maxInFlightAppends;
      maxWaitingReads = from.maxWaitingReads;
      cacheBytes = from.cacheBytes;
      retention = from.retention;
      compression = from.compression;
      maxProducers = from.maxProducers;
      producerExpiry = from.producerExpiry;
    }

    /**
     * Sets the election timeout.
     *
     * @param timeout more than two heartbeat intervals
     * @return this builder
     */
    public Builder electionTimeout(Duration timeout) {
      electionTimeout = timeout;
      return this;
    }

    /**
     * Sets the heartbeat interval.
     *
     * @param interval at least 1 ms
     * @return this builder
     */
    public Builder heartbeatInterval(Duration interval) {
      heartbeatInterval = interval;
      return this;
    }

    /**
     * Sets how long an append may be in flight before it fails.
     *
     * @param timeout at least 1 ms
     * @return this builder
     */
    public Builder appendTimeout(Duration timeout) {
      appendTimeout = timeout;
      return this;
    }

    /**
     * Sets the longest payload, including key and headers.
     *
     * @param bytes at least 1
     * @return this builder
     */
    public Builder maxPayloadBytes(int bytes) {
      maxPayloadBytes = bytes;
      return this;
    }

    /**
     * Sets the largest batch.
     *
     * @param bytes at least 1 KiB more than the longest payload, at most 16 MiB
     * @return this builder
     */
    public Builder maxBatchBytes(int bytes) {
      maxBatchBytes = bytes;
      return this;
    }

    /**
     * Sets how many bytes of appends may be in flight. The part above the default is added to the
     * limit that all logs of the node share.
     *
     * @param bytes at least one batch, at most 1 TiB
     * @return this builder
     */
    public Builder maxInFlightBytes(long bytes) {
      maxInFlightBytes = bytes;
      return this;
    }

    /**
     * Sets how many appends may be in flight.
     *
     * @param appends at least 1
     * @return this builder
     */
    public Builder maxInFlightAppends(int appends) {
      maxInFlightAppends = appends;
      return this;
    }

    /**
     * Sets how many reads may wait.
     *
     * @param reads at least 1
     * @return this builder
     */
    public Builder maxWaitingReads(int reads) {
      maxWaitingReads = reads;
      return this;
    }

    /**
     * Sets how many bytes of entries are cached. The part above the default is added to the cache
     * that all logs of the node share.
     *
     * @param bytes at least 0
     * @return this builder
     */
    public Builder cacheBytes(long bytes) {
      cacheBytes = bytes;
      return this;
    }

    /**
     * Sets what the log keeps. The leader's value counts, so set the same on every node. Once
     * {@link RaftLog#changeRetention} has been called for the log, this option is ignored.
     *
     * @param kept {@link Retention#FOREVER} by default
     * @return this builder
     */
    public Builder retention(Retention kept) {
      retention = Objects.requireNonNull(kept, "retention must not be null");
      return this;
    }

    /**
     * Sets whether records are compressed, with LZ4, for the disks and the followers. The leader's
     * value counts, so set the same on every node. The leader compresses a batch of at least 4 KiB
     * that shrinks by an eighth, and only while all members are known to run a version that has
     * compression. A {@link Retention} counts the stored bytes; all other limits count uncompressed
     * ones.
     *
     * @param mode {@link Compression#AUTO} by default
     * @return this builder
     */
    public Builder compression(Compression mode) {
      compression = Objects.requireNonNull(mode, "compression must not be null");
      return this;
    }

    /**
     * Sets how many producers the log remembers. When one more registers or appends, the log
     * forgets the producer that was idle for longest. It spares those that were registered with
     * {@link RaftLog#producer} while they take half of this limit at most. Use an id for each
     * writer, not for each item: with an id for each request, the log forgets a producer after this
     * many requests at most.
     *
     * <p>When a forgotten producer appends its next sequence, the append fails with {@link
     * UnknownProducerException}. But sequence 0 counts as a first append again: repeating an old
     * append with sequence 0 stores it twice. {@link RaftLog#producer} also begins again, with a
     * {@code lastSequence()} of -1. So retries are safe only while the producer is remembered. If a
     * writer may be idle for long, as an outbox may, it keeps its {@link Producer} open. Otherwise
     * this limit and {@link #producerExpiry} must be high enough.
     *
     * <p>The limit is fixed when the log is formed, by the options of its first leader. Later
     * changes are ignored.
     *
     * @param producers 1 to 150,000
     * @return this builder
     */
    public Builder maxProducers(int producers) {
      maxProducers = producers;
      return this;
    }

    /**
     * Sets how long the log remembers an idle producer, which neither appends nor is registered
     * with {@link RaftLog#producer}. An open {@link Producer} is never idle in this sense. {@link
     * #maxProducers} describes what happens when a producer is forgotten. This time, too, is fixed
     * when the log is formed.
     *
     * @param expiry more than the append timeout, so that no producer expires with appends in
     *     flight; 36,500 days at most
     * @return this builder
     */
    public Builder producerExpiry(Duration expiry) {
      producerExpiry = expiry;
      return this;
    }

    /**
     * Checks the options as a whole.
     *
     * @return the options
     * @throws IllegalArgumentException when options are invalid or conflict; the message names
     *     every fault, with both values of a conflict
     */
    public LogOptions build() {
      List<String> faults = new ArrayList<>();
      long heartbeatMillis = millis(faults, "heartbeat interval", heartbeatInterval);
      long electionMillis = millis(faults, "election timeout", electionTimeout);
      long appendMillis = millis(faults, "append timeout", appendTimeout);
      check(faults, heartbeatMillis >= 1, "heartbeat interval must be at least 1 ms");
      check(
          faults,
          electionMillis > 2 * heartbeatMillis,
          "election timeout "
              + electionMillis
              + " ms must be more than two heartbeat intervals of "
              + heartbeatMillis
              + " ms");
      check(faults, appendMillis >= 1, "append timeout must be at least 1 ms");
      check(faults, maxPayloadBytes >= 1, "maxPayloadBytes must be at least 1");
      check(
          faults,
          maxBatchBytes >= (long) maxPayloadBytes + BATCH_OVERHEAD_BYTES
              && maxBatchBytes <= LARGEST_BATCH_BYTES,
          "maxBatchBytes "
              + maxBatchBytes
              + " must be from maxPayloadBytes + "
              + BATCH_OVERHEAD_BYTES
              + " ("
              + (maxPayloadBytes + (long) BATCH_OVERHEAD_BYTES)
              + ") to "
              + LARGEST_BATCH_BYTES);
      check(
          faults,
          maxInFlightBytes >= maxBatchBytes && maxInFlightBytes <= MOST_IN_FLIGHT_BYTES,
          "maxInFlightBytes "
              + maxInFlightBytes
              + " must be from maxBatchBytes "
              + maxBatchBytes
              + " to "
              + MOST_IN_FLIGHT_BYTES);
      check(faults, maxInFlightAppends >= 1, "maxInFlightAppends must be at least 1");
      check(faults, maxWaitingReads >= 1, "maxWaitingReads must be at least 1");
      check(faults, cacheBytes >= 0, "cacheBytes must not be negative, is " + cacheBytes);
      check(
          faults,
          maxProducers >= 1 && maxProducers <= MOST_PRODUCERS,
          "maxProducers must be from 1 to " + MOST_PRODUCERS + ", is " + maxProducers);
      check(
          faults,
          producerExpiry.compareTo(appendTimeout) > 0
              && producerExpiry.compareTo(LONGEST_TIME) <= 0,
          "producerExpiry "
              + producerExpiry
              + " must be more than the append timeout "
              + appendTimeout
              + " and at most "
              + LONGEST_TIME);
      if (!faults.isEmpty()) {
        throw new IllegalArgumentException(String.join("; ", faults));
      }
      return new LogOptions(new Builder(this));
    }

    /**
     * Converts a time to milliseconds. A time above the limit is a fault, and is replaced by the
     * limit.
     */
    private static long millis(List<String> faults, String what, Duration time) {
      boolean fits = time.compareTo(LONGEST_TIME) <= 0;
      check(faults, fits, what + " " + time + " must be at most " + LONGEST_TIME);
      Duration limited = fits ? time : LONGEST_TIME;
      return limited.isNegative() ? 0 : limited.toMillis();
    }

    private static void check(List<String> faults, boolean holds, String fault) {
      if (!holds) {
        faults.add(fault);
      }
    }
  }
}
