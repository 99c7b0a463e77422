package io.raftlog.simulation.operations;

import io.raftlog.AppendResult;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Creates consumer groups on three members while records are appended and trimmed, and nodes and
 * links fail. Uses only the public API, with producers and a dead-letter log.
 */
public final class Queues {
  static final String DEAD_LETTERS = "failed";

  private static final List<String> LOGS = List.of(Site.QUEUE + "a", Site.QUEUE + "b");
  private static final long STEP_NANOS = 100 * Site.MILLI;
  private static final int MAX_GROUPS = 4;
  private static final int KEYS = 12;

  private final World world;
  private final Site site;
  private final SeededRandom random;
  private final List<QueueGroup> groups = new ArrayList<>();
  private final Map<String, CompletableFuture<Producer>> producers = new HashMap<>();
  private final List<Script.Call> appends = new ArrayList<>();

  private Queues(World world) {
    this.world = world;
    this.site = new Site(world);
    this.random = world.newRandom();
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    Queues queues = new Queues(world);
    Script script = new Script(world, queues.site, "application");
    queues.site.startMembers(Stream.concat(LOGS.stream(), Stream.of(DEAD_LETTERS)).toList());
    new Outages(world, queues.site).start();
    queues.keepWorking(seconds);
    script.runToEnd(() -> queues.healAndCheck(script, seconds));
  }

  private void keepWorking(long seconds) {
    world.queue.after(
        random.exponential(STEP_NANOS),
        () -> {
          if (!site.isHealed && groups.size() < MAX_GROUPS && random.chance(0.5 / seconds)) {
            groups.add(new QueueGroup(world, random.pick(LOGS), "group-" + groups.size()));
          }
          site.running().forEach(process -> world.watch(() -> step(process)));
          keepWorking(seconds);
        });
  }

  private void step(NodeProcess process) {
    for (QueueGroup group : groups) {
      if (!group.runsOn(process) && random.chance(0.3)) {
        group.consume(process);
        append(process, group.logId);
      } else if (group.runsOn(process) && random.chance(0.05)) {
        group.skipTrimmed(process);
      }
    }
    if (random.chance(0.3)) {
      append(process, random.pick(LOGS));
    }
  }

  private void append(NodeProcess process, String logId) {
    if (site.isHealed) {
      return;
    }
    RaftLog log = process.log(logId);
    CompletableFuture<Producer> producer =
        producers.compute(
            process.session() + logId,
            (key, old) ->
                old == null || old.isCompletedExceptionally()
                    ? log.producer(process.id().value())
                    : old);
    Message message =
        Message.of(new byte[random.chance(0.03) ? 0 : 100])
            .withKey(new byte[] {(byte) random.nextInt(KEYS)});
    List<QueueGroup> owedTo =
        groups.stream()
            .filter(group -> group.logId.equals(logId) && group.runsOn(process))
            .toList();
    CompletableFuture<AppendResult> result =
        producer.isDone() && random.chance(0.7)
            ? producer.thenCompose(registered -> registered.append(message))
            : log.append("p" + appends.size(), 0, message);
    // Without a callback, the node's close would report a failed append as unchecked.
    var unused = result.exceptionally(thrown -> null);
    world.counters.add("client.appends");
    appends.add(
        new Script.Call(
            "append",
            process,
            result.thenAccept(
                appended -> {
                  world.counters.add("client.acknowledged");
                  process.trace("appended", logId + " " + appended.offset());
                  owedTo.forEach(group -> group.owed.add(appended.offset()));
                })));
  }

  private void healAndCheck(Script script, long seconds) {
    script.sleep(seconds * Site.SECOND);
    site.isHealed = true;
    script.sleep(Outages.LONGEST_NANOS);
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
    script.await(
        "EveryCallCompletes",
        () -> "the appends",
        () -> appends.stream().allMatch(Script.Call::hasEnded));
    NodeProcess witness = site.running().get(0);
    for (QueueGroup group : groups) {
      script.catchUp(witness, group.logId);
      script.await("GroupsReachTheEnd", group::toString, () -> group.hasNoLag(witness));
      world.counters.add("queue.trimmed", witness.log(group.logId).status().startOffset());
    }
    List<LogRecord> deadLetters = script.readAll(witness, DEAD_LETTERS);
    groups.forEach(group -> group.check(deadLetters));
  }
}
