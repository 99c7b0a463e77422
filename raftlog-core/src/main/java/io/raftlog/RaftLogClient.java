package io.raftlog;

import io.raftlog.internal.node.Client;
import io.raftlog.spi.ClientDialer;
import io.raftlog.spi.NodeObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Uses the logs of a cluster without being a member: it has no disk and no vote. One member serves
 * it at a time, and it moves to another by itself. Its logs, producers and consumers keep the
 * promises of a member's. Thread-safe.
 *
 * <pre>{@code
 * RaftLogClient client = RaftLogClient.builder()
 *     .cluster("billing")
 *     .token(token)
 *     .transport(NettyClients.dial("orders:7600").tls(Path.of("ca.crt")))
 *     .start();
 * RaftLog log = client.log("orders");
 * }</pre>
 *
 * <p>Every future may also fail with {@link AccessRefusedException}. A call that no member has
 * taken in time fails with {@link NoLeaderException}. A call that was sent to a member which is
 * lost, and does not succeed on the next one, fails with {@link AppendOutcomeUnknownException}. A
 * client cannot change the retention or transfer the leadership.
 */
public final class RaftLogClient implements RaftLogs {
  /** The default of {@link Builder#closeTimeout}: 10 seconds, which is enough for a failover. */
  public static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Client client;
  private final Duration closeTimeout;

  private RaftLogClient(Client client, Duration closeTimeout) {
    this.client = client;
    this.closeTimeout = closeTimeout;
  }

  /**
   * Creates a builder for a client.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public NodeId id() {
    return client.id();
  }

  /**
   * Returns a log, also before a member was reached. Its status has the role {@code FOLLOWER}, no
   * peers and no disk. Status and subscriptions are those that the member has last sent, up to two
   * seconds ago; its consumers are this client's.
   *
   * @param logId the log's name
   * @return the log. Its futures fail with {@link IllegalArgumentException} while the cluster has
   *     no such log
   * @throws IllegalArgumentException when the name is malformed
   */
  @Override
  public RaftLog log(String logId) {
    return client.log(Names.logId(logId));
  }

  @Override
  public Optional<RaftLog> findLog(String logId) {
    return client.findLog(Objects.requireNonNull(logId, "log id must not be null"));
  }

  /**
   * The logs on which this client has a right, as its member has last sent them.
   *
   * @return their names, in order; empty until a member was reached
   */
  @Override
  public Set<String> logs() {
    return client.logIds();
  }

  @Override
  public Commands commands(String logId) {
    return client.commands(Names.logId(logId));
  }

  @Override
  public Feed observe(NodeObserver observer) {
    return client.observe(Objects.requireNonNull(observer, "observer must not be null"));
  }

  /**
   * The member that serves this client now.
   *
   * @return its id; empty while the client is not connected
   */
  public Optional<NodeId> member() {
    return client.member();
  }

  /**
   * Why this client is not {@linkplain #isReady ready}.
   *
   * @return for people; empty if it is ready
   */
  public Optional<String> problem() {
    return client.problem();
  }

  /**
   * Whether this client is open. It never needs a restart.
   *
   * @return false after {@link #close}
   */
  @Override
  public boolean isAlive() {
    return client.isAlive();
  }

  /**
   * Whether this client is connected to a member that can serve its logs. A log counts from the
   * first call of {@link #log}, unless it does not exist or the client has no right on it.
   *
   * @return whether it is ready
   */
  @Override
  public boolean isReady() {
    return problem().isEmpty();
  }

  /**
   * Flushes the client's records and closes it. Blocks, ignores interrupts, and may be called more
   * than once.
   *
   * <p>The client first gives its consumers up to 3 seconds to finish and commit. It then rejects
   * new appends and commands with {@link NodeClosedException}, and waits up to the {@linkplain
   * Builder#closeTimeout close timeout} for the earlier ones. Meanwhile it connects, fails over and
   * retries as usual. Finally, all futures that are still pending fail.
   *
   * <p>This method does not throw if records fail or have no outcome in time. It logs a warning
   * with their number. To react in code, check the futures of the appends, or wait for {@link
   * Producer#flush} first.
   */
  @Override
  public void close() {
    client.close(closeTimeout);
  }

  /** Collects the configuration of one client. Not thread-safe. */
  public static final class Builder {
    private String id = "client-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    private String clusterId = "";
    private @Nullable Supplier<String> token;
    private @Nullable ClientDialer transport;
    private @Nullable Executor callbacks;
    private Duration closeTimeout = DEFAULT_CLOSE_TIMEOUT;

    private Builder() {}

    /**
     * Names the client in log lines and in the status of its consumers. It need not be unique.
     *
     * @param name see {@link NodeId}; random by default
     * @return this builder
     */
    public Builder id(String name) {
      id = Objects.requireNonNull(name, "id must not be null");
      return this;
    }

    /**
     * Sets the cluster's name. Members of other clusters refuse the client.
     *
     * @param name as given to the members
     * @return this builder
     */
    public Builder cluster(String name) {
      clusterId = Objects.requireNonNull(name, "cluster id must not be null");
      return this;
    }

    /**
     * Sets the token that the members' {@link ClientAccess} knows.
     *
     * @param secret at most 7,000 bytes of UTF-8; white space around it is ignored
     * @return this builder
     */
    public Builder token(String secret) {
      Objects.requireNonNull(secret, "token must not be null");
      return token(() -> secret);
    }

    /**
     * Sets a token that may change.
     *
     * @param source called for each connection; must return quickly
     * @return this builder
     */
    public Builder token(Supplier<String> source) {
      token = Objects.requireNonNull(source, "token must not be null");
      return this;
    }

    /**
     * Sets the way to the members. The client starts and closes it.
     *
     * @param dialer one that was never started
     * @return this builder
     */
    public Builder transport(ClientDialer dialer) {
      transport = Objects.requireNonNull(dialer, "transport must not be null");
      return this;
    }

    /**
     * Sets the executor on which futures complete; see {@link
     * RaftLogNode.Builder#callbackExecutor}.
     *
     * @param executor must eventually run every task, and not on the calling thread
     * @return this builder
     */
    public Builder callbackExecutor(Executor executor) {
      callbacks = Objects.requireNonNull(executor, "callback executor must not be null");
      return this;
    }

    /**
     * Sets how long {@link RaftLogClient#close} waits for unacknowledged appends and commands. A
     * client that has none does not wait.
     *
     * @param timeout zero to abandon them immediately; {@link #DEFAULT_CLOSE_TIMEOUT} by default
     * @return this builder
     * @throws IllegalArgumentException if the timeout is negative
     */
    public Builder closeTimeout(Duration timeout) {
      if (Objects.requireNonNull(timeout, "closeTimeout must not be null").isNegative()) {
        throw new IllegalArgumentException("closeTimeout must not be negative, but was " + timeout);
      }
      closeTimeout = timeout;
      return this;
    }

    /**
     * Checks the configuration and starts the client. Does not wait for a member.
     *
     * @return the running client
     * @throws IllegalArgumentException when the configuration is invalid
     */
    public RaftLogClient start() {
      List<String> found = new ArrayList<>();
      NodeId self = Names.nodeId(id, found);
      Names.findBad(clusterId, List.of(), found);
      Supplier<String> givenToken = token;
      if (givenToken == null) {
        found.add("token(...) is missing");
      }
      ClientDialer dialer = transport;
      if (dialer == null) {
        found.add("transport(...) is missing");
      }
      if (self == null || givenToken == null || dialer == null || !found.isEmpty()) {
        throw new IllegalArgumentException("client cannot start: " + String.join("; ", found));
      }
      return new RaftLogClient(
          Client.start(self, clusterId, givenToken, dialer, callbacks), closeTimeout);
    }
  }
}
