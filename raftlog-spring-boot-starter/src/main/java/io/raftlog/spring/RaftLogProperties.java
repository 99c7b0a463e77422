package io.raftlog.spring;

import io.raftlog.Compression;
import io.raftlog.ConsumeOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/**
 * The properties under {@code raftlog}. An unknown one fails the start, so that a typing error
 * cannot turn TLS off. An unknown environment variable or system property is named in a warning.
 *
 * @param enabled Whether to configure raftlog.
 * @param id Id of the member that this process is.
 * @param cluster Name of the cluster, which never changes. Defaults to spring.application.name.
 * @param data Directory of this node's records, on a local disk that outlives the process.
 * @param members Address (host:port) of each member by its id, including this node. One text,
 *     a=host:port,b=host:port, replaces all members of sources with a lower precedence.
 * @param logs Ids of the logs, the same in each process.
 * @param inMemory Whether to run a single node without network and disk, for tests. Ignores id,
 *     members, data, servers and TLS, and has endpoints only on port 0.
 * @param producerId Producer id of the RaftLogTemplate, different in each process. Defaults to
 *     "spring/" and the node's id; on a client to "spring/", spring.application.name, an at sign
 *     and the client's id.
 * @param probes Whether the application's liveness and readiness include those of the node.
 * @param shutdownTimeout Time that a shutdown waits for listeners, and then again for appends.
 * @param defaults Options of all logs.
 * @param options Options of single logs by their ids, which override the defaults option by option.
 * @param listener Start and retries of listeners.
 * @param transport Connections between nodes.
 * @param tls Encryption between nodes.
 * @param storage Files of this node.
 * @param admin Endpoint for the command line.
 * @param leadsOnlyIfItMust Whether this node leads a log only while no other voter can, for
 *     instance because it is far away.
 * @param servers Addresses (host:port) at which the members serve clients. Makes this process a
 *     client, which has no id and ignores the settings of members.
 * @param client This process as a client.
 * @param serve Endpoint of a member for clients.
 */
@ConfigurationProperties(prefix = "raftlog", ignoreUnknownFields = false)
public record RaftLogProperties(
    @DefaultValue("true") boolean enabled,
    @Nullable String id,
    @Nullable String cluster,
    @Nullable String data,
    @DefaultValue Map<String, String> members,
    @DefaultValue List<String> logs,
    @DefaultValue("false") boolean inMemory,
    @Nullable String producerId,
    @DefaultValue("true") boolean probes,
    @DefaultValue("10s") Duration shutdownTimeout,
    @DefaultValue Log defaults,
    @DefaultValue Map<String, Log> options,
    @DefaultValue Listener listener,
    @DefaultValue Transport transport,
    @DefaultValue Tls tls,
    @DefaultValue Storage storage,
    @DefaultValue Admin admin,
    @DefaultValue("false") boolean leadsOnlyIfItMust,
    @DefaultValue List<String> servers,
    @DefaultValue Client client,
    @DefaultValue Serve serve) {

  /** Takes all properties. */
  @ConstructorBinding
  public RaftLogProperties {}

  /** Creates the properties of a member that serves no clients. */
  public RaftLogProperties(
      boolean enabled,
      @Nullable String id,
      @Nullable String cluster,
      @Nullable String data,
      Map<String, String> members,
      List<String> logs,
      boolean inMemory,
      @Nullable String producerId,
      boolean probes,
      Duration shutdownTimeout,
      Log defaults,
      Map<String, Log> options,
      Listener listener,
      Transport transport,
      Tls tls,
      Storage storage,
      Admin admin,
      boolean leadsOnlyIfItMust) {
    this(
        enabled,
        id,
        cluster,
        data,
        members,
        logs,
        inMemory,
        producerId,
        probes,
        shutdownTimeout,
        defaults,
        options,
        listener,
        transport,
        tls,
        storage,
        admin,
        leadsOnlyIfItMust,
        List.of(),
        new Client(null, null, null, null, false),
        new Serve(null, null, null, null, null, false, false));
  }

  /** Creates the properties of a node that leads like any other. */
  public RaftLogProperties(
      boolean enabled,
      @Nullable String id,
      @Nullable String cluster,
      @Nullable String data,
      Map<String, String> members,
      List<String> logs,
      boolean inMemory,
      @Nullable String producerId,
      boolean probes,
      Duration shutdownTimeout,
      Log defaults,
      Map<String, Log> options,
      Listener listener,
      Transport transport,
      Tls tls,
      Storage storage,
      Admin admin) {
    this(
        enabled,
        id,
        cluster,
        data,
        members,
        logs,
        inMemory,
        producerId,
        probes,
        shutdownTimeout,
        defaults,
        options,
        listener,
        transport,
        tls,
        storage,
        admin,
        false);
  }

  /**
   * The options of a log; see {@link io.raftlog.LogOptions} for their defaults.
   *
   * @param electionTimeout Time without a leader's message after which a follower calls for an
   *     election.
   * @param heartbeatInterval Time between the heartbeats of an idle leader.
   * @param appendTimeout Time limit of one attempt to append.
   * @param maxPayloadBytes Largest payload, with key and headers.
   * @param maxBatchBytes Largest atomic list of records.
   * @param maxInFlightBytes Most bytes of appends without an outcome.
   * @param maxInFlightAppends Most appends without an outcome.
   * @param maxWaitingReads Most reads that wait.
   * @param cacheBytes Size of the cache of the newest entries.
   * @param maxProducers Most producers that the log remembers. Fixed when the log is formed.
   * @param producerExpiry Time for which the log remembers an idle producer. Fixed when the log is
   *     formed.
   * @param retention Records that the log keeps: forever, which is the default, needed, or options.
   * @param compression Whether records are compressed: on, off, or auto, which compresses only new
   *     logs and is the default.
   */
  public record Log(
      @Nullable Duration electionTimeout,
      @Nullable Duration heartbeatInterval,
      @Nullable Duration appendTimeout,
      @Nullable DataSize maxPayloadBytes,
      @Nullable DataSize maxBatchBytes,
      @Nullable DataSize maxInFlightBytes,
      @Nullable Integer maxInFlightAppends,
      @Nullable Integer maxWaitingReads,
      @Nullable DataSize cacheBytes,
      @Nullable Integer maxProducers,
      @Nullable Duration producerExpiry,
      @Nullable Retention retention,
      @Nullable Compression compression) {

    /** Creates the options. */
    @ConstructorBinding
    public Log {}

    /** Creates options with the default compression. */
    public Log(
        @Nullable Duration electionTimeout,
        @Nullable Duration heartbeatInterval,
        @Nullable Duration appendTimeout,
        @Nullable DataSize maxPayloadBytes,
        @Nullable DataSize maxBatchBytes,
        @Nullable DataSize maxInFlightBytes,
        @Nullable Integer maxInFlightAppends,
        @Nullable Integer maxWaitingReads,
        @Nullable DataSize cacheBytes,
        @Nullable Integer maxProducers,
        @Nullable Duration producerExpiry,
        @Nullable Retention retention) {
      this(
          electionTimeout,
          heartbeatInterval,
          appendTimeout,
          maxPayloadBytes,
          maxBatchBytes,
          maxInFlightBytes,
          maxInFlightAppends,
          maxWaitingReads,
          cacheBytes,
          maxProducers,
          producerExpiry,
          retention,
          null);
    }

    /**
     * What a log keeps; see {@link io.raftlog.Retention}.
     *
     * @param age Age up to which records stay. A number without a unit is days.
     * @param bytes Older name of min-bytes. It is no ceiling.
     * @param heldBytes Most bytes that stay only because a subscription has not committed them.
     * @param minBytes Floor: size of the newest records that stay, however old they are.
     * @param maxBytes Ceiling: size beyond which records are trimmed, however young they are, and
     *     even if a subscription has not committed them.
     */
    public record Retention(
        @DurationUnit(ChronoUnit.DAYS) @Nullable Duration age,
        @Nullable DataSize bytes,
        @Nullable DataSize heldBytes,
        @Nullable DataSize minBytes,
        @Nullable DataSize maxBytes) {
      private static final DataSize UNLIMITED = DataSize.ofBytes(Long.MAX_VALUE);

      static final Retention FOREVER =
          new Retention(io.raftlog.Retention.FOREVER.age(), null, UNLIMITED, UNLIMITED, UNLIMITED);
      static final Retention NEEDED = new Retention(Duration.ZERO, DataSize.ofBytes(0), null);

      /** Gives both names of the floor the same value. */
      @ConstructorBinding
      public Retention {
        Assert.isTrue(
            bytes == null || minBytes == null || bytes.equals(minBytes),
            "bytes is the older name of min-bytes; set only one of them");
        minBytes = minBytes != null ? minBytes : bytes;
        bytes = minBytes;
      }

      /** Creates a retention without a ceiling. */
      public Retention(
          @Nullable Duration age, @Nullable DataSize bytes, @Nullable DataSize heldBytes) {
        this(age, bytes, heldBytes, null, null);
      }

      /**
       * Takes each missing option from the defaults. Forever is what holds without options, so it
       * passes none on.
       */
      Retention withDefaults(@Nullable Retention defaults) {
        if (defaults == null || defaults.equals(FOREVER)) {
          return this;
        }
        // A ceiling alone keeps all that fits, and a floor that is added must not keep less.
        boolean keepsAllThatFits =
            defaults.age == null && defaults.minBytes == null && defaults.maxBytes != null;
        Duration defaultAge = keepsAllThatFits && minBytes != null ? FOREVER.age : defaults.age;
        return new Retention(
            age != null ? age : defaultAge,
            null,
            heldBytes != null ? heldBytes : defaults.heldBytes,
            minBytes != null ? minBytes : defaults.minBytes,
            maxBytes != null ? maxBytes : defaults.maxBytes);
      }
    }
  }

  /**
   * The start and retries of listeners.
   *
   * @param autoStartup Whether listeners start with the application.
   * @param attempts Calls of a listener with a dead letter log before it gives a record up.
   * @param backoff Pause after the first failure. Doubles with each further one.
   * @param maxBackoff Longest pause after a failure.
   * @param lease Time after which another instance takes over from a silent one. From 500ms to 5m.
   */
  public record Listener(
      @DefaultValue("true") boolean autoStartup,
      @DefaultValue("5") int attempts,
      @DefaultValue("200ms") Duration backoff,
      @DefaultValue("30s") Duration maxBackoff,
      @DefaultValue("3s") Duration lease) {
    /** Checks the ranges. */
    @ConstructorBinding
    public Listener {
      Assert.isTrue(attempts >= 1, "attempts must be at least 1, is " + attempts);
      Assert.isTrue(
          backoff.toMillis() >= 1 && backoff.compareTo(maxBackoff) <= 0,
          "backoff " + backoff + " must be from 1 ms to max-backoff " + maxBackoff);
      var unused = ConsumeOptions.DEFAULT.withLease(lease);
    }

    /** Creates the properties with the default lease. */
    public Listener(boolean autoStartup, int attempts, Duration backoff, Duration maxBackoff) {
      this(autoStartup, attempts, backoff, maxBackoff, ConsumeOptions.DEFAULT.lease());
    }

    Duration backoffAfter(long failures) {
      long millis = (long) (backoff.toMillis() * Math.pow(2, failures - 1.0));
      return Duration.ofMillis(Math.min(millis, maxBackoff.toMillis()));
    }
  }

  /**
   * The connections between nodes; see {@link io.raftlog.netty.NettyTransport.Builder}.
   *
   * @param bindAddress Address (host:port) to listen on. Defaults to this node's address among the
   *     members.
   * @param eventLoopThreads Threads that serve the connections.
   * @param connectTimeout Time limit of one attempt to connect.
   * @param maxOutboundBytesPerPeer Most bytes that wait for one peer.
   */
  public record Transport(
      @Nullable String bindAddress,
      @Nullable Integer eventLoopThreads,
      @Nullable Duration connectTimeout,
      @Nullable DataSize maxOutboundBytesPerPeer) {}

  /**
   * The encryption between nodes.
   *
   * @param bundle Name of an SSL bundle with a key store and a trust store. Turns mutual TLS on.
   */
  public record Tls(@Nullable String bundle) {}

  /**
   * The files of a node; see {@link io.raftlog.rocksdb.RocksDbStorage.Builder}.
   *
   * @param replaceIfDamaged Whether a start that finds damage fetches the logs from the other
   *     members.
   * @param logFileBytes Size at which a file of the write-ahead log is full.
   * @param blockCacheBytes Size of the cache of the index.
   * @param maxOpenFiles Most open files of the index.
   * @param diskReserveBytes Free space below which the disk counts as full.
   * @param diskWarningBytes Free space below which warnings are logged.
   */
  public record Storage(
      @DefaultValue("false") boolean replaceIfDamaged,
      @Nullable DataSize logFileBytes,
      @Nullable DataSize blockCacheBytes,
      @Nullable Integer maxOpenFiles,
      @Nullable DataSize diskReserveBytes,
      @Nullable DataSize diskWarningBytes) {}

  /**
   * The endpoint for the command line; see {@link io.raftlog.admin.AdminServer.Builder}.
   *
   * @param enabled Whether to serve the command line. Needs a token or a token file.
   * @param address Address (host:port) to listen on. Defaults to 127.0.0.1:7500. Beyond loopback it
   *     needs TLS.
   * @param token Secret that gives access to all records.
   * @param tokenFile File that holds the token.
   * @param tlsBundle Name of an SSL bundle with a key store. Turns HTTPS on.
   * @param readOnly Whether to refuse all changes.
   */
  public record Admin(
      @DefaultValue("false") boolean enabled,
      @Nullable String address,
      @Nullable String token,
      @Nullable String tokenFile,
      @Nullable String tlsBundle,
      @DefaultValue("false") boolean readOnly) {
    /** Leaves out the token. */
    @Override
    public String toString() {
      return "Admin[enabled=" + enabled + ", address=" + address + "]";
    }
  }

  /**
   * This process as a client; see {@link io.raftlog.RaftLogClient.Builder}. A member ignores it.
   *
   * @param id Name in log lines, metrics and the producer id. Defaults to the host's name.
   * @param token Secret that the members know.
   * @param tokenFile File that holds the token. It is read for each connection.
   * @param tlsBundle Name of an SSL bundle with a trust store. Defaults to raftlog.tls.bundle.
   * @param withoutTls Whether to use plain TCP, also beyond loopback.
   */
  public record Client(
      @Nullable String id,
      @Nullable String token,
      @Nullable String tokenFile,
      @Nullable String tlsBundle,
      @DefaultValue("false") boolean withoutTls) {
    /** Leaves out the token. */
    @Override
    public String toString() {
      return "Client[id=" + id + "]";
    }
  }

  /**
   * The endpoint for clients; see {@link io.raftlog.netty.NettyAcceptor}. A client ignores it.
   *
   * @param address Address (host:port) to listen on. Turns the endpoint on. It needs a rules file,
   *     a token, a token file or a ClientAccess bean, and beyond loopback TLS.
   * @param rulesFile File with the tokens and rights of the clients. Changes need no restart.
   * @param token Secret that gives a client all rights on all logs.
   * @param tokenFile File that holds that token. It is read at the start.
   * @param tlsBundle Name of an SSL bundle with a key store. Defaults to raftlog.tls.bundle.
   * @param withoutTls Whether to use plain TCP, also beyond loopback.
   * @param membersAreShielded Whether a firewall keeps clients from the members' own port, if that
   *     has no TLS.
   */
  public record Serve(
      @Nullable String address,
      @Nullable String rulesFile,
      @Nullable String token,
      @Nullable String tokenFile,
      @Nullable String tlsBundle,
      @DefaultValue("false") boolean withoutTls,
      @DefaultValue("false") boolean membersAreShielded) {
    /** Leaves out the token. */
    @Override
    public String toString() {
      return "Serve[address=" + address + "]";
    }
  }
}
