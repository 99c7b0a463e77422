package io.raftlog.simulation.operations;

import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs {@link Pipeline}s on members and clients, while processes, links, producers and the target
 * logs fail.
 */
public final class PipelineScenario {
  private static final String TARGET = "invoices";

  /**
   * A target log with little capacity. It gets only calls that never wait for capacity, because
   * that wait does not use virtual time.
   */
  private static final String NARROW_TARGET = "receipts";

  private static final List<String> TARGETS = List.of(TARGET, NARROW_TARGET);
  private static final long STEP_NANOS = 20 * Site.MILLI;
  private static final int MAX_BURST = 24;
  private static final ClientRights ALL_RIGHTS = ClientRights.of("service").allowAll("*");
  private static final ClientRights SOURCE_RIGHTS =
      ClientRights.of("service").allowAll(Pipeline.SOURCE).allowAll(Pipeline.DEAD_LETTERS);

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final List<Pipeline> pipelines;
  private final List<ClientProcess> clients = new ArrayList<>();
  private final List<ClientProcess> closingClients = new ArrayList<>();
  private final boolean membersConsume;
  private final int clientCount;
  private int startedClients;
  private int bursts;

  private PipelineScenario(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "pipelines");
    this.random = world.newRandom();
    this.clientCount = random.nextInt(3);
    this.membersConsume = clientCount == 0 || random.chance(0.5);
    this.pipelines =
        List.of(
            new Pipeline(world, site, Pipeline.Call.REQUEST, false, TARGET),
            new Pipeline(world, site, Pipeline.Call.REQUEST, true, TARGET),
            new Pipeline(world, site, Pipeline.Call.CHAINED, random.chance(0.5), TARGET),
            new Pipeline(
                world,
                site,
                random.pick(List.of(Pipeline.Call.SEND, Pipeline.Call.TEMPLATE)),
                random.chance(0.5),
                TARGET),
            new Pipeline(world, site, Pipeline.Call.APPEND, random.chance(0.5), NARROW_TARGET));
    site.handlersMayBlock = true;
    site.clientRights = token -> ALL_RIGHTS;
    site.indexedLogs.addAll(TARGETS);
    site.ownOptions.put(
        NARROW_TARGET,
        LogOptions.builder()
            .appendTimeout(Site.OPTIONS.appendTimeout())
            .maxInFlightAppends(8)
            .build());
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    PipelineScenario run = new PipelineScenario(world);
    run.site.startMembers(List.of(Pipeline.SOURCE, Pipeline.DEAD_LETTERS, TARGET, NARROW_TARGET));
    try {
      run.script.runToEnd(() -> run.operate(seconds));
    } finally {
      run.clients.forEach(ClientProcess::kill);
      run.closingClients.forEach(ClientProcess::kill);
    }
  }

  private void operate(long seconds) {
    site.isHealed = true;
    awaitMembers();
    // With this backlog of distinct keys, writes can overlap in every run.
    script.insist("append", site::members, agent -> append(MAX_BURST, 0));
    step();
    awaitCommits();

    site.isHealed = false;
    new Outages(world, site).start();
    long endNanos = world.now() + seconds * Site.SECOND;
    while (world.now() < endNanos) {
      strike();
    }
    site.isHealed = true;
    script.sleep(Outages.LONGEST_NANOS);
    awaitMembers();
    check(awaitCommits());
  }

  private void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  private void step() {
    while (clients.size() < clientCount) {
      clients.add(new ClientProcess(world, site, "c" + ++startedClients, site.members()));
    }
    consumers().forEach(process -> pipelines.forEach(pipeline -> pipeline.supervise(process)));
    for (Server server : site.members()) {
      server
          .process()
          .flatMap(process -> process.logs.replica(Pipeline.SOURCE))
          .ifPresent(source -> pipelines.forEach(pipeline -> pipeline.observeCommits(source)));
    }
    if (!site.isHealed && !site.running().isEmpty() && random.chance(0.02)) {
      var unused = append(random.logUniform(1, MAX_BURST), 0.6).exceptionally(thrown -> null);
    }
    world.queue.after(STEP_NANOS, () -> world.watch(this::step));
  }

  private List<Instance> consumers() {
    return Stream.<Instance>concat(
            membersConsume ? site.running().stream() : Stream.empty(), clients.stream())
        .toList();
  }

  /** Appends source records. Those that repeat no key have a key of their own, or none. */
  private CompletableFuture<?> append(long count, double repeatedShare) {
    List<Message> messages = new ArrayList<>();
    String burst = "p" + bursts++;
    for (int i = 0; i < count; i++) {
      String key = random.chance(repeatedShare) ? "k" + random.nextInt(3) : burst + "-" + i;
      Message order = Message.ofText("order");
      messages.add(random.chance(0.1) ? order : order.withTextKey(key));
    }
    return random.pick(site.running()).log(Pipeline.SOURCE).appendMessages(burst, 0, messages);
  }

  /** Injects one fault, and returns when it is over. {@link Outages} adds the members' faults. */
  private void strike() {
    script.sleep(random.exponential(Site.SECOND));
    List<NodeProcess> members = site.running();
    // The only client may just have been removed, and the next step replaces it.
    if (members.isEmpty() || consumers().isEmpty()) {
      return;
    }
    NodeProcess member = random.pick(members);
    switch (random.nextInt(clients.isEmpty() ? 5 : 8)) {
      case 0, 1 -> interruptTarget();
      case 2 -> fence(member);
      case 3 -> {
        String log = random.pick(List.of(Pipeline.SOURCE, TARGET, NARROW_TARGET));
        script.note("transfer", log);
        var unused = member.log(log).transferLeadership();
      }
      case 4 -> member.close();
      case 5 -> denyTargets();
      case 6 -> replaceClient();
      default -> partitionClient();
    }
  }

  /** Makes a target log unavailable, often for longer than its append timeout. */
  private void interruptTarget() {
    String log = random.pick(List.of(TARGET, TARGET, NARROW_TARGET));
    script.note("outage", log);
    site.interruptedLogs.add(log);
    script.sleep(random.between(1_000, 7_000) * Site.MILLI);
    site.interruptedLogs.clear();
  }

  /** Registers the ids of one process's producers elsewhere, as a rolling update does. */
  private void fence(NodeProcess other) {
    Instance victim = random.pick(consumers());
    script.note("fence", victim.session());
    pipelines.forEach(pipeline -> pipeline.fence(victim, other));
  }

  private void denyTargets() {
    script.note("deny", "");
    site.clientRights = token -> SOURCE_RIGHTS;
    clients.forEach(client -> client.network.close());
    script.sleep(random.between(500, 3_000) * Site.MILLI);
    site.clientRights = token -> ALL_RIGHTS;
    clients.forEach(client -> client.network.close());
  }

  private void replaceClient() {
    ClientProcess client = clients.remove(random.nextInt(clients.size()));
    script.note("replace", client.session());
    if (random.chance(0.5)) {
      client.kill();
    } else {
      closingClients.add(client);
      client.close();
    }
  }

  private void partitionClient() {
    ClientProcess client = random.pick(clients);
    script.note("partition", client.session());
    ClientLink.Path path = random.chance(0.5) ? client.network.up : client.network.down;
    site.members().forEach(member -> path.cut.add(member.id));
    script.sleep(random.logUniform(100 * Site.MILLI, Outages.LONGEST_NANOS));
    path.cut.clear();
  }

  /** Waits until all groups have committed all source records, and returns those records. */
  private List<LogRecord> awaitCommits() {
    List<LogRecord> source = readAll(Pipeline.SOURCE);
    for (Pipeline pipeline : pipelines) {
      script.await(
          "PipelinesReachTheEnd",
          () -> "offset %s in %s".formatted(source.size(), pipeline),
          () -> pipeline.hasCommitted(source));
    }
    return source;
  }

  private void check(List<LogRecord> source) {
    List<LogRecord> deadLetters = readAll(Pipeline.DEAD_LETTERS);
    Violation.unless(
        deadLetters.isEmpty(),
        "TargetFaultsMakeNoDeadLetter",
        () ->
            deadLetters.get(0).headers().stream()
                .map(header -> header.name() + "=" + header.text())
                .toList()
                .toString());
    pipelines.forEach(pipeline -> pipeline.check(source, readAll(pipeline.target)));
  }

  private List<LogRecord> readAll(String log) {
    return script.readAll(site.running().get(0), log);
  }
}
