package io.raftlog.simulation.operations;

import io.raftlog.Answer;
import io.raftlog.ClientRights;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.internal.cluster.ClusterAgent;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.handles.consume.Consumers;
import io.raftlog.internal.remote.server.Endpoint;
import io.raftlog.internal.remote.server.Host;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Runs the production server side of the client protocol on a simulated member. */
final class ClientHost implements Host {
  final ClientPort port;

  private final Site site;
  private final NodeProcess process;
  private final ClusterAgent agent;
  private final SeededRandom random;
  private final Endpoint endpoint;

  ClientHost(World world, Site site, NodeProcess process, ClusterAgent agent) {
    this.site = site;
    this.process = process;
    this.agent = agent;
    this.random = world.newRandom();
    this.port = new ClientPort(world, process);
    this.endpoint =
        new Endpoint(
            this,
            port,
            token -> Optional.ofNullable(site.clientRights).map(rights -> rights.apply(token)));
    endpoint.start(false);
  }

  /** Closes the endpoint gracefully, and then runs a task. */
  void close(Runnable then) {
    CompletableFuture<Void> drained = endpoint.drain().copy();
    timer().execute(() -> drained.complete(null), Endpoint.DRAIN_NANOS);
    var unused =
        drained.thenRun(
            () ->
                timer()
                    .execute(
                        () -> {
                          endpoint.close();
                          then.run();
                        },
                        0));
  }

  @Override
  public NodeId id() {
    return process.id();
  }

  @Override
  public String clusterId() {
    return NodeProcess.CLUSTER;
  }

  @Override
  public boolean isMember() {
    return agent.isAlive();
  }

  @Override
  public Set<String> logIds() {
    return process
        .logs
        .replicas()
        .map(Replica::config)
        .filter(ReplicaConfig::isApplicationLog)
        .map(ReplicaConfig::logId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public Optional<Log> log(String logId) {
    return process.logs.replica(logId).map(this::served);
  }

  private Log served(Replica replica) {
    NodeLog log = process.logs.api(replica);
    return new Log(
        (ReplicaBackend) log.backend(),
        new CommandRecorder(log, random),
        process.logs.events(replica));
  }

  @Override
  public CompletableFuture<?> catchUp() {
    return agent.logs().catchUp();
  }

  @Override
  public Consumers consumers() {
    return process.consumers;
  }

  @Override
  public TaskTimer timer() {
    return process.deliveries;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public ExecutorService newAccessChecks(int maxThreads) {
    return new AccessChecks();
  }

  @Override
  public Callbacks callbacks() {
    return process.callbacks();
  }

  /** Replaces a state machine. It appends each command, so the log shows how often it was run. */
  private record CommandRecorder(RaftLog log, SeededRandom random) implements Machine {
    @Override
    public boolean isStalled() {
      return false;
    }

    @Override
    public CompletableFuture<Answer> submit(byte[] command) {
      return append(random.uuid().toString(), command);
    }

    @Override
    public CompletableFuture<Answer> submitForClient(
        ClientRights client, String requestId, byte[] command) {
      return append(requestId, command);
    }

    private CompletableFuture<Answer> append(String producerId, byte[] command) {
      return Futures.unwrapped(
          log.append(producerId, 0, ClientHistory.message(command))
              .thenApply(result -> new Answer(result.offset(), command)));
    }

    @Override
    public CompletableFuture<byte[]> ask(
        String name,
        byte[] arguments,
        ReadOptions options,
        Function<Supplier<byte[]>, byte[]> gate) {
      return CompletableFuture.failedFuture(new IllegalArgumentException("no query " + name));
    }
  }

  /** Runs each token check after {@link Site#tokenCheckNanos}. */
  private final class AccessChecks extends AbstractExecutorService {
    private boolean isShutDown;

    @Override
    public void execute(Runnable check) {
      timer().execute(check, site.tokenCheckNanos);
    }

    @Override
    public void shutdown() {
      isShutDown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown();
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return isShutDown;
    }

    @Override
    public boolean isTerminated() {
      return isShutDown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return isShutDown;
    }
  }
}
