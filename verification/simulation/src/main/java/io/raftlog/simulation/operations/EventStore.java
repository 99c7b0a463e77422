package io.raftlog.simulation.operations;

import io.raftlog.ClientRights;
import io.raftlog.LogStatus;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.Subscription;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.operations.EventHistory.Append;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Uses a log as an event store on three members and two clients, while nodes, links and key indexes
 * fail, and while the log is trimmed, deleted and created again.
 */
public final class EventStore {
  static final String LOG = "accounts";

  private static final int CLIENTS = 2;

  /** More records than one page of a read by key holds. */
  private static final int LONG_HISTORY = 300;

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final List<String> keys;
  private final boolean trims;
  private final List<ClientProcess> clients = new ArrayList<>();
  private final List<EventWriter> writers = new ArrayList<>();

  /** The subscription through which each process commits results. */
  private final Map<String, CompletableFuture<Subscription>> subscriptions = new HashMap<>();

  /** Makes the names of clients, writers and producers unique. */
  private int names;

  private EventStore(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "events");
    this.random = world.newRandom();
    this.keys = IntStream.range(0, (int) random.logUniform(2, 24)).mapToObj(i -> "k" + i).toList();
    this.trims = random.chance(0.4);
    site.indexedLogs.add(LOG);
    site.maxRequestCalls = 2;
    site.clientRights = token -> ClientRights.of("service").allowAll("*");
    if (keys.size() > 4 && random.chance(0.6)) {
      site.recentKeys = 4;
    }
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws io.raftlog.simulation.checkers.Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    EventStore store = new EventStore(world);
    try {
      store.script.runToEnd(() -> store.run(seconds * Site.SECOND));
    } finally {
      store.clients.forEach(ClientProcess::kill);
    }
  }

  private void run(long faultNanos) {
    boolean recreates = random.chance(0.3);
    site.startMembers(recreates ? List.of() : List.of(LOG));
    site.isHealed = true; // limits the waits of the start
    EventHistory history = startLoad(recreates);
    site.isHealed = false;
    new Outages(world, site).start();
    world.queue.after(faultNanos, () -> site.isHealed = true);
    if (recreates) {
      script.sleep(random.nextLong(faultNanos / 2));
      delete(history);
      history = startLoad(true);
    }
    script.await("TimePasses", () -> "the end of the faults", () -> site.isHealed);
    script.await(
        "EveryAppendIsDecided",
        () -> "the writers " + clients,
        () -> writers.stream().allMatch(EventWriter::isDone));
    awaitMembers();
    for (NodeProcess member : site.running()) {
      readOn(member, history, random.pick(keys));
    }
    crashAfterSweep(history);
    script.await("EveryCallCompletes", () -> "the calls", history::haveCallsEnded);
    check(history);
    runRequests(history, faultNanos / 4);
  }

  /**
   * Sends requests without versions while the faults resume. This is a phase of its own, because
   * its frequent trims would leave the other writers no history to check.
   */
  private void runRequests(EventHistory history, long faultNanos) {
    RequestHistory requests = new RequestHistory(world, keys);
    site.isHealed = false;
    world.queue.after(faultNanos, () -> site.isHealed = true);
    repeat(history, 20 * Site.MILLI, () -> requests.sendSome(random.pick(instances(history))));
    repeat(history, 100 * Site.MILLI, () -> appendWithoutCondition(history));
    repeat(history, 200 * Site.MILLI, () -> copyAndTrim(random.pick(members(history)), history));
    repeat(history, 700 * Site.MILLI, () -> disturb(history));
    repeat(history, Site.SECOND, () -> withholdReplies(random.pick(members(history))));
    script.await("TimePasses", () -> "the end of the faults", () -> site.isHealed);
    script.await("EveryCallCompletes", () -> "the requests", requests::haveCallsEnded);
    script.insist("request", site::members, agent -> requests.sendNew(random.pick(clients)));
    script.await("EveryCallCompletes", () -> "the requests", requests::haveCallsEnded);
    copyAll(history);
    requests.check(history.log);
  }

  /**
   * Lets a member forward requests without learning that they are stored. If the member then
   * crashes, its clients get no replies, and resend their requests to another member.
   */
  private void withholdReplies(NodeProcess member) {
    long nanos = random.between(200 * Site.MILLI, Site.SECOND);
    starve(member.server, nanos);
    if (random.chance(0.5)) {
      world.queue.after(
          nanos,
          () -> {
            if (member.isAlive()) {
              member.server.crash(100 * Site.MILLI);
            }
          });
    }
  }

  private void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  private EventHistory startLoad(boolean createsLog) {
    if (!createsLog) {
      awaitMembers();
    }
    NodeProcess witness =
        createsLog
            ? script.insist("create", site::members, a -> a.logs().create(LOG, Site.OPTIONS))
            : site.running().get(0);
    String storageId = witness.logs.replica(LOG).orElseThrow().config().storageId();
    EventHistory history = new EventHistory(world, site, storageId);
    script.await("EveryLogGetsALeader", () -> storageId, () -> members(history).size() == 3);
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new ClientProcess(world, site, "c" + names++, site.members()));
    }
    EventWriter.Shared shared =
        new EventWriter.Shared(
            history, keys, () -> instances(history), () -> !site.isHealed, new HashMap<>());
    long count = random.between(3, 8);
    for (int i = 0; i < count; i++) {
      writers.add(new EventWriter(world, shared, "w" + names++, count * 30 * Site.MILLI));
    }
    writers.forEach(EventWriter::next);
    repeat(history, 100 * Site.MILLI, () -> appendWithoutCondition(history));
    repeat(history, 700 * Site.MILLI, () -> disturb(history));
    return history;
  }

  private List<NodeProcess> members(EventHistory history) {
    return site.running().stream()
        .filter(
            process ->
                process
                    .logs
                    .replica(LOG)
                    .filter(replica -> replica.config().storageId().equals(history.storageId))
                    .isPresent())
        .toList();
  }

  private List<Instance> instances(EventHistory history) {
    List<Instance> instances = new ArrayList<>(members(history));
    instances.addAll(clients);
    return instances;
  }

  /** Runs a task at random times, while the faults last and a member has the log. */
  private void repeat(EventHistory history, long meanNanos, Runnable task) {
    world.queue.after(
        random.exponential(meanNanos),
        () -> {
          if (!site.isHealed) {
            if (!writers.isEmpty() && !members(history).isEmpty()) {
              world.watch(task);
            }
            repeat(history, meanNanos, task);
          }
        });
  }

  /** Appends a plain record, a replayed copy or a result. Each has the id header of a request. */
  private void appendWithoutCondition(EventHistory history) {
    NodeProcess process = random.pick(members(history));
    RaftLog log = process.log(LOG);
    String id = random.pick(writers).currentId();
    Message message =
        EventLog.event("other", names++, random.pick(keys))
            .withHeader("raftlog-append-id", id.getBytes(StandardCharsets.UTF_8));
    int count = random.chance(0.005) ? LONG_HISTORY : 1;
    switch (random.nextInt(5)) {
      case 0 -> count("events.copies", log.append(EventLog.REPLAY_PRODUCER + names, 0, message));
      case 1, 2 -> count("events.results", commitResult(process, history, message));
      default ->
          count(
              "events.plain",
              log.appendMessages("p" + names, 0, Collections.nCopies(count, message)));
    }
  }

  private CompletableFuture<?> commitResult(
      NodeProcess process, EventHistory history, Message result) {
    RaftLog log = process.log(LOG);
    return subscriptions
        .compute(
            process.session() + history.storageId,
            (key, old) ->
                old == null || old.isCompletedExceptionally()
                    ? log.subscription(process.id().value())
                    : old)
        .thenCompose(
            subscription -> subscription.commit(log.status().endOffset(), List.of(result)));
  }

  private void count(String counter, CompletableFuture<?> call) {
    var unused = call.thenRun(() -> world.counters.add(counter)).exceptionally(thrown -> null);
  }

  private void disturb(EventHistory history) {
    NodeProcess process = random.pick(members(history));
    switch (random.nextInt(8)) {
      case 0, 1 -> count("fault.transfers", process.log(LOG).transferLeadership());
      case 2 -> process.server.keyIndexes.corrupt();
      case 3 -> starve(process.server, random.logUniform(50 * Site.MILLI, Site.SECOND));
      case 4 -> process.server.crash(random.logUniform(Site.MILLI, 500 * Site.MILLI));
      default -> {
        if (trims) {
          copyAndTrim(process, history);
        }
      }
    }
  }

  private void copyAndTrim(NodeProcess process, EventHistory history) {
    count(
        "log.trims.requested",
        copy(process, history).thenCompose(copied -> trimSome(process, history)));
  }

  private void starve(Server server, long nanos) {
    site.starved.add(server.id);
    world.queue.after(nanos, () -> site.starved.remove(server.id));
  }

  private CompletableFuture<?> copy(NodeProcess process, EventHistory history) {
    return Futures.unwrapped(
        process
            .log(LOG)
            .read(history.log.endOffset(), 1_000)
            .thenAccept(page -> history.log.addAll(page.records())));
  }

  private CompletableFuture<?> trimSome(NodeProcess process, EventHistory history) {
    long end = history.log.endOffset();
    return trim(process, history, random.chance(0.3) ? end : random.between(0, end));
  }

  private CompletableFuture<?> trim(NodeProcess process, EventHistory history, long offset) {
    history.log.onTrimRequested(offset, history.committedEnd());
    return process.log(LOG).trimBefore(offset);
  }

  /** Copies the records that are committed now. */
  private void copyAll(EventHistory history) {
    long end = history.committedEnd();
    script.await(
        "EveryCallCanSucceed",
        () -> "the records before offset " + end,
        () -> {
          List<NodeProcess> members = members(history);
          if (history.log.endOffset() < end && !members.isEmpty()) {
            var unused = copy(random.pick(members), history);
          }
          return history.log.endOffset() >= end;
        });
  }

  private void check(EventHistory history) {
    history.seal();
    long end = history.committedEnd();
    copyAll(history);
    history.check(end);
  }

  /** Deletes the log while calls are pending. They must all end. */
  private void delete(EventHistory history) {
    check(history);
    script.note("delete", history.storageId);
    script.insist("delete", site::members, agent -> agent.logs().delete(LOG));
    writers.forEach(EventWriter::stop);
    writers.clear();
    script.await("EveryCallCompletes", () -> "the calls of a deleted log", history::haveCallsEnded);
    // A client that has not reached the deleted log yet would open the next log of that name.
    clients.forEach(ClientProcess::kill);
    clients.clear();
  }

  /** Reads a key's retained events on a member, which shows that its index works again. */
  private long readOn(NodeProcess member, EventHistory history, String key) {
    AtomicLong version = new AtomicLong();
    script.insist(
        "read " + key,
        () -> List.of(member.server),
        agent ->
            Futures.unwrapped(
                history
                    .read(member, key, member.log(LOG).status().startOffset())
                    .thenAccept(version::set)));
    return version.get();
  }

  /**
   * Crashes a follower after its index has swept trimmed rows, but before the trim is on its disk.
   * The follower then gets an append whose conflict only the swept rows would have shown.
   */
  private void crashAfterSweep(EventHistory history) {
    List<NodeProcess> followers =
        site.running().stream()
            .filter(member -> member.log(LOG).status().role() == LogStatus.Role.FOLLOWER)
            .toList();
    if (followers.size() < 2) {
      return;
    }
    NodeProcess other = followers.get(0);
    Server victim = followers.get(1).server;
    String key = "swept";
    long version = readOn(other, history, key);
    script.end(new Script.Call("append", other, append(other, history, "first", key, version)));
    // A later write stores the follower's commit index.
    script.end(new Script.Call("subscribe", other, other.log(LOG).subscription("later")));
    copyAll(history);
    script.sleep(Site.SECOND / 2);
    victim.extraSyncNanos = 5 * Site.SECOND;
    script.end(new Script.Call("trim", other, trim(other, history, history.log.endOffset())));
    script.sleep(Site.SECOND / 2);
    victim.crash(0);
    victim.extraSyncNanos = 0;
    site.starved.add(victim.id);
    script.sleep(Site.SECOND);
    for (NodeProcess member : members(history)) {
      var unused = append(member, history, "stale-" + member.id(), key, version);
    }
    script.sleep(Site.SECOND / 2);
    site.starved.clear();
  }

  private static CompletableFuture<?> append(
      NodeProcess member, EventHistory history, String id, String key, long version) {
    List<Message> events = List.of(EventLog.event(id, 0, key));
    return history.append(
        member, new Append(id, new TreeMap<>(Map.of(key, version)), events, false));
  }
}
