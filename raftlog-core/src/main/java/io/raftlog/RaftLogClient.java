package io.raftlog;

import io.raftlog.internal.node.ClassesByName;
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
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects an application to a cluster without making it a member. A client stores no data and does
 * not vote. It uses one member at a time and fails over automatically. Its producers and consumers
 * have the same guarantees as those on a member. Thread-safe.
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
 * <p>Every future may also fail with {@link AccessRefusedException}. A call that no member accepts
 * before its timeout fails with {@link NoLeaderException}. If the connection is lost after a write
 * was sent, and the retry on another member does not succeed, the write fails with {@link
 * AppendOutcomeUnknownException}. A client cannot change the retention or transfer leadership.
 *
 * <p>A call for which the member had no capacity before the timeout fails with {@link
 * BackpressureException}. A call that a member accepts but does not answer fails within about a
 * second after its timeout: a write with {@link AppendOutcomeUnknownException}, and a read or query
 * with {@link NoLeaderException}. A read waits longer while the connection is transferring records
 * or is congested. A sent write gets back the time that it has queued behind other calls, so it can
 * take twice as long. A {@link Producer}'s append and a commit with results keep waiting.
 *
 * <p>Across a failover, each log's plain appends and commands keep their order, and a fenced
 * producer stays fenced. Other calls, such as reads and conditional appends, may overtake them. The
 * client also fails over if its member's replica has stopped. If no other member is available, the
 * call times out, and {@link #problem} gives the cause.
 *
 * <p>If a {@link Producer} loses its permission, all its later appends fail too; open a new
 * producer once the permission is restored. A {@link Subscription} closes if its commit with
 * results is denied; claim it again.
 */
public final class RaftLogClient implements RaftLogs {
  /** The default of {@link Builder#closeTimeout}: 10 seconds, which is enough for a failover. */
  public static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Client client;

  private RaftLogClient(Client client) {
    this.client = client;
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
   * Returns a log immediately, even before the client is connected. The log's status and
   * subscriptions are copies of the member's, up to two seconds old. The status reports the role
   * {@code FOLLOWER}, and no peers or disk. {@link RaftLog#consumers} lists only this client's
   * consumers.
   *
   * <p>Before the first connection, the log's subscriptions are empty, and its retention is {@link
   * Retention#FOREVER}. The client does not know the payload limit then either, so an oversized
   * record of up to 16 MiB fails the returned future instead of causing an immediate exception. The
   * role in the status becomes {@code FAILED} if the log is deleted or restored.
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
   * Returns the logs on which this client has any permission, as last reported by its member.
   *
   * @return the sorted names; empty until the first connection
   */
  @Override
  public Set<String> logs() {
    return client.logIds();
  }

  @Override
  public Commands commands(String logId) {
    return client.commands(Names.logId(logId));
  }

  /**
   * Returns a log as an event store. If the client's member has no working {@linkplain
   * RaftLogNode.Builder#indexKeys key index} for the log, the client moves to a member that has.
   *
   * <p>Reads need the permission {@code read}. Appends also need {@code append} for the name {@code
   * raftlog-events}, and {@code submit} if the log has a state machine.
   *
   * @param logId the name of the log
   * @return the reads and conditional appends of its keys, which continue after a failover
   */
  @Override
  public Events events(String logId) {
    return client.events(Names.logId(logId));
  }

  @Override
  public <S> Decider<S> decider(
      String logId, Supplier<S> initial, BiFunction<S, LogRecord, S> apply) {
    return client.decider(Names.logId(logId), initial, apply, Names::logId);
  }

  @Override
  public Feed observe(NodeObserver observer) {
    return client.observe(Objects.requireNonNull(observer, "observer must not be null"));
  }

  /**
   * Returns the member that this client is currently connected to.
   *
   * @return its id; empty while the client is not connected
   */
  public Optional<NodeId> member() {
    return client.member();
  }

  /**
   * Returns why this client is not {@linkplain #isReady ready}.
   *
   * @return a human-readable reason; empty if the client is ready
   */
  public Optional<String> problem() {
    return client.problem();
  }

  /**
   * Returns whether this client is open. A client reconnects by itself, so it never needs a
   * restart.
   *
   * @return false after {@link #close}
   */
  @Override
  public boolean isAlive() {
    return client.isAlive();
  }

  /**
   * Returns whether this client is connected to a member that can serve every log requested with
   * {@link #log}. Logs that do not exist, or on which the client has no permission, are ignored.
   *
   * <p>Calls only wait during a failover or an election, so a client that was ready stays ready for
   * 10 seconds without such a member, or for a log's {@code appendTimeout} if that is shorter. It
   * becomes unready immediately if it is closed, or if the members reject its token.
   *
   * <p>A stopped or stalled state machine makes the client unready only if the client has sent it a
   * command or query, and uses no other log that is working.
   *
   * <p>If a consumer has ended because its log was restored or created again, the client is unready
   * until you call {@code consume} again or close that consumer's feed.
   *
   * @return whether it is ready
   */
  @Override
  public boolean isReady() {
    return problem().isEmpty();
  }

  /**
   * {@inheritDoc}
   *
   * <p>A client waits for the logs that were requested with {@link #log} so far, until a member
   * serves them. Unlike {@link #isReady}, this method also waits for the end of a failover.
   */
  @Override
  public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
    client.awaitReady(timeout);
  }

  /**
   * Flushes the client's records and closes it. Blocks, ignores interrupts, and may be called more
   * than once.
   *
   * <p>The client first gives its consumers up to 4 seconds to finish and commit. It then rejects
   * new appends and commands with {@link NodeClosedException}, and waits up to the {@linkplain
   * Builder#closeTimeout close timeout} for the earlier ones. Meanwhile it connects, fails over and
   * retries as usual. Finally, all futures that are still pending fail.
   *
   * <p>The client is closed even if this method throws. It throws only for records whose outcome
   * you have not asked for; {@link Producer#close} gives the rule.
   *
   * @throws AppendOutcomeUnknownException if such a record is still unconfirmed after the timeout
   * @throws IllegalStateException if such a record has failed, at any time since the start
   */
  @Override
  public void close() {
    client.close();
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
     * Sets the name of the cluster. Required. Members of other clusters reject the client.
     *
     * @param name the name that the members were configured with
     * @return this builder
     */
    public Builder cluster(String name) {
      clusterId = Objects.requireNonNull(name, "cluster id must not be null");
      return this;
    }

    /**
     * Sets the token with which the client authenticates. The members check it with their {@link
     * ClientAccess}. A token is required.
     *
     * @param secret at most 7,000 bytes of UTF-8; white space around it is ignored
     * @return this builder
     */
    public Builder token(String secret) {
      Objects.requireNonNull(secret, "token must not be null");
      return token(() -> secret);
    }

    /**
     * Sets a supplier of the token, so that the token can be rotated without a restart.
     *
     * @param source called for each connection; must return quickly
     * @return this builder
     */
    public Builder token(Supplier<String> source) {
      token = Objects.requireNonNull(source, "token must not be null");
      return this;
    }

    /**
     * Sets the transport that connects to the members, usually {@code
     * NettyClients.dial(addresses)}. Required. The client starts and closes the transport.
     *
     * @param dialer a transport that has not been started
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
     * Sets how long {@link RaftLogClient#close}, and {@link Producer#close} of the client's
     * producers, wait for unacknowledged appends and commands. If nothing is unacknowledged, the
     * client does not wait.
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
     * @throws NodeStartException if a minimized jar lacks classes that the client needs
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
      ClassesByName.load();
      return new RaftLogClient(
          Client.start(self, clusterId, givenToken, dialer, callbacks, closeTimeout));
    }
  }
}
