package io.raftlog.simulation.operations;

import io.raftlog.ClientRights;
import io.raftlog.ClusterBackup;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.node.Node;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lets more than 32 keys of a slice wait, on members and clients. {@link Tenants} checks the
 * deliveries in these steps:
 *
 * <ol>
 *   <li>Most tenants are down. All processes restart in turn, and another group changes.
 *   <li>Tenants go down and recover, while processes and links fail.
 *   <li>The cluster is restored from a backup that was taken while the group was working.
 *   <li>All tenants recover.
 * </ol>
 */
public final class WaitingKeysScenario {
  private static final String LOG = "events";
  private static final String GROUP = "webhooks";
  private static final String OTHER_GROUP = "audit";
  private static final long STEP_NANOS = 20 * Site.MILLI;

  /** Long enough for an idle group to commit all its slices. */
  private static final long COMMIT_NANOS = 3 * Site.SECOND;

  private static final ClientRights RIGHTS = ClientRights.of("service").allowAll("*");

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Tenants tenants;
  private final ConsumeOptions options;
  private final boolean membersConsume;
  private final int clientCount;
  private final List<ClientProcess> clients = new ArrayList<>();
  private final Map<Instance, ConsumerFeed> feeds = new LinkedHashMap<>();
  private int startedClients;

  private WaitingKeysScenario(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "waitingKeys");
    this.random = world.newRandom();
    int slices = (int) random.between(2, 3);
    this.tenants = new Tenants(world, 70 * slices);
    this.options = ConsumeOptions.DEFAULT.withSlices(slices);
    this.clientCount = (int) random.between(1, 2);
    this.membersConsume = random.chance(0.5);
    site.clientRights = token -> RIGHTS;
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    WaitingKeysScenario run = new WaitingKeysScenario(world);
    run.site.startMembers(List.of(LOG));
    try {
      run.script.runToEnd(() -> run.operate(seconds));
    } finally {
      run.clients.forEach(ClientProcess::kill);
    }
  }

  private void operate(long seconds) {
    site.isHealed = true;
    awaitMembers();
    tenants.setDown(0.8);
    append(1);
    step();
    awaitTenants();
    restartAll();
    injectFaults(seconds);
    recoverAll();
    backUpAndRestore();
    recoverAll();
  }

  private void step() {
    clients.removeIf(client -> !client.isAlive());
    while (clients.size() < clientCount) {
      clients.add(new ClientProcess(world, site, "c" + ++startedClients, site.members()));
    }
    feeds.keySet().removeIf(process -> !process.isAlive());
    Stream.<Instance>concat(
            clients.stream(), membersConsume ? site.running().stream() : Stream.empty())
        .forEach(process -> feeds.computeIfAbsent(process, this::consume));
    world.queue.after(STEP_NANOS, () -> world.watch(this::step));
  }

  private ConsumerFeed consume(Instance process) {
    return process.log(LOG).consume(GROUP, options, record -> tenants.handle(process, record));
  }

  private void restartAll() {
    for (Server server : site.members()) {
      append(0.3);
      NodeProcess process = server.process().orElseThrow();
      process.close();
      script.await("ClosesEnd", process::session, () -> !process.isAlive());
      awaitMembers();
      changeOtherGroup();
    }
    for (ClientProcess client : List.copyOf(clients)) {
      append(0.3);
      client.close();
      script.await("ClosesEnd", client::session, () -> !client.isAlive());
    }
    append(1);
    awaitTenants();
    int keys = member().logs.replica(LOG).orElseThrow().positions().waitingKeyCount();
    if (keys > KeyProgress.FEW_KEYS * options.slices()) {
      script.note("manyKeys", keys);
    }
  }

  private void changeOtherGroup() {
    ConsumerFeed other = member().log(LOG).consume(OTHER_GROUP, options, record -> {});
    script.await("GroupsStart", () -> OTHER_GROUP, () -> other.subscribed().isDone());
    call("pause", log -> log.pause(OTHER_GROUP));
    other.close();
    call("remove", log -> log.removeSubscription(OTHER_GROUP));
  }

  private void injectFaults(long seconds) {
    tenants.isCalm = false;
    retryKeys();
    site.isHealed = false;
    new Outages(world, site).start();
    long endNanos = world.now() + seconds * Site.SECOND;
    while (world.now() < endNanos) {
      script.sleep(random.exponential(300 * Site.MILLI));
      switch (random.nextInt(8)) {
        case 0, 1 -> tenants.setDown(random.pick(List.of(0.1, 0.5, 0.9)));
        case 2 -> retryKeys();
        case 3 -> failClient();
        default -> append(0.3);
      }
    }
    site.isHealed = true;
    script.sleep(Outages.LONGEST_NANOS);
    awaitMembers();
  }

  private void failClient() {
    ClientProcess client = random.pick(clients);
    script.note("failClient", client.session());
    switch (random.nextInt(3)) {
      case 0 -> client.kill();
      case 1 -> client.network.close();
      default -> {
        ClientLink.Path path = random.chance(0.5) ? client.network.up : client.network.down;
        site.members().forEach(member -> path.cut.add(member.id));
        world.queue.after(
            random.logUniform(100 * Site.MILLI, Outages.LONGEST_NANOS), path.cut::clear);
      }
    }
  }

  private void recoverAll() {
    tenants.setDown(0);
    retryKeys();
    awaitTenants();
    script.await(
        "GroupsReachTheEnd",
        () -> "offset " + tenants.endOffset(),
        () ->
            member().log(LOG).subscriptions().stream()
                .anyMatch(
                    group ->
                        group.name().equals(GROUP) && group.position() == tenants.endOffset()));
  }

  private void backUpAndRestore() {
    tenants.settle();
    tenants.isCalm = true;
    tenants.setDown(0.8);
    append(1);
    append(1);
    awaitTenants();
    // The records that are handled from here on may be missing from the backup's offsets.
    tenants.isCalm = false;
    CompletableFuture<byte[]> backup = new CompletableFuture<>();
    NodeProcess source = member();
    source.deliveries.execute(
        () -> source.runtime.call(() -> backup.complete(export(source))),
        random.nextLong(300 * Site.MILLI));
    while (!backup.isDone()) {
      append(0.3);
    }
    restore(backup.join());
    append(1);
    awaitTenants();
  }

  private static byte[] export(NodeProcess source) {
    Node node = source.running().orElseThrow();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      node.backup(out);
    } catch (IOException e) {
      throw new Violation("BackupsSucceed", e.toString());
    }
    return out.toByteArray();
  }

  private void restore(byte[] backup) {
    script.note("restore", "");
    clients.forEach(ClientProcess::kill);
    site.members().forEach(Server::empty);
    site.restoredLogs.add(LOG);
    try {
      Path file = Files.write(Files.createTempFile("raftlog-simulation", ".zip"), backup);
      try {
        for (Server server : site.members()) {
          ClusterBackup restored =
              ClusterBackup.restore(server.disk(), NodeProcess.CLUSTER, server.id.value(), file);
          tenants.truncate(restored.logs().get(0).contents().endOffset());
        }
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    site.members().forEach(Server::switchOn);
    awaitMembers();
  }

  private void append(double share) {
    long sequence = tenants.endOffset();
    List<Message> messages = tenants.newRecords(share);
    call("append", log -> log.appendMessages("events", sequence, messages));
  }

  private void retryKeys() {
    tenants.allowRetries();
    call("pause", log -> log.pause(GROUP));
    call("resume", log -> log.resume(GROUP));
  }

  private void call(String what, Function<RaftLog, CompletableFuture<?>> call) {
    script.insist(
        what,
        site::members,
        agent ->
            call.apply(
                site.running().stream()
                    .filter(process -> process.agent().orElseThrow().equals(agent))
                    .findAny()
                    .orElseThrow()
                    .log(LOG)));
  }

  private NodeProcess member() {
    return site.running().get(0);
  }

  private void awaitTenants() {
    script.await(
        "HealthyKeysContinue",
        () -> feeds.values().stream().map(ConsumerFeed::status).toList().toString(),
        tenants::areServed);
    script.sleep(COMMIT_NANOS);
  }

  private void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }
}
