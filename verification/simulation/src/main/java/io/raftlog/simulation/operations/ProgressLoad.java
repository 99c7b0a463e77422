package io.raftlog.simulation.operations;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerStatus;
import io.raftlog.Message;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Appends records steadily on three members, and keeps checking the two groups that consume them.
 */
final class ProgressLoad {
  static final String LOG = "jobs";

  /** The key of a hot or failing record. The steady load uses only lower keys. */
  static final byte SPECIAL_KEY = 32;

  static final int PAYLOAD_BYTES = 16;

  private static final long STEP_NANOS = 200 * Site.MILLI;

  /** The group whose handler and options a scenario changes. */
  final ProgressGroup group;

  /** A group with a healthy handler, which the other group must not hold up. */
  final ProgressGroup bystander;

  /** The processes on which the steady load appends. */
  Predicate<NodeProcess> mayAppend = process -> true;

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private int appends;
  private int acknowledged;

  ProgressLoad(World world, Site site, Script script, String groupName) {
    this.world = world;
    this.site = site;
    this.script = script;
    this.random = world.newRandom();
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withSlices(random.pick(List.of(1, 3, 4)))
            .withMaxBatch(random.pick(List.of(1, 10)))
            .withBackoff(Duration.ofMillis(50), Duration.ofMillis(500))
            .withAttempts((int) random.between(2, 4));
    this.group = new ProgressGroup(world, site, groupName, "GroupsMakeProgress", options);
    this.bystander =
        new ProgressGroup(
            world, site, "bystander", "OtherGroupsMakeProgress", ConsumeOptions.DEFAULT);
  }

  private List<ProgressGroup> groups() {
    return List.of(group, bystander);
  }

  /** Starts the members, the groups and the load, and returns when all of them work. */
  void start() {
    site.startMembers(Stream.concat(Stream.of(LOG), group.options.deadLetters().stream()).toList());
    awaitMembers();
    groups().forEach(ProgressGroup::joinNewProcesses);
    groups().forEach(each -> script.await("SlicesEvenOut", each::toString, each::isBalanced));
    step();
    script.sleep(random.between(Site.SECOND, 2 * Site.SECOND));
  }

  private void awaitMembers() {
    script.await(
        "MembersBecomeReady",
        () -> "all members",
        () -> site.members().stream().allMatch(Server::isReady));
  }

  private void step() {
    groups().forEach(ProgressGroup::joinNewProcesses);
    groups().forEach(ProgressGroup::check);
    List<NodeProcess> producers = site.running().stream().filter(mayAppend).toList();
    if (!producers.isEmpty() && random.chance(0.4)) {
      var unused =
          append(random.pick(producers), (byte) random.nextInt(SPECIAL_KEY), PAYLOAD_BYTES);
    }
    world.queue.after(STEP_NANOS, () -> world.watch(this::step));
  }

  /** Appends a record, and checks that the call completes within its timeout. */
  CompletableFuture<ProgressGroup.Job> append(NodeProcess process, byte key, int bytes) {
    world.counters.add("client.appends");
    CompletableFuture<ProgressGroup.Job> result =
        process
            .log(LOG)
            .append("p" + appends++, 0, Message.of(new byte[bytes]).withKey(new byte[] {key}))
            .thenApply(
                appended -> {
                  ProgressGroup.Job job = new ProgressGroup.Job(appended.offset(), key);
                  acknowledged++;
                  world.counters.add("client.acknowledged");
                  groups().forEach(each -> each.acknowledged(job));
                  return job;
                });
    world.queue.after(
        Site.OPTIONS.appendTimeout().toNanos() + Site.SECOND,
        () ->
            group.require(
                result.isDone() || !process.isAlive(),
                "CallsKeepTheirDeadlines",
                () -> "an append on " + process.session() + " has outlasted its timeout"));
    return result;
  }

  /** Waits for the result of a call that must succeed. */
  <T> T await(String what, CompletableFuture<T> call) {
    script.await("EveryCallCompletes", () -> what + " of " + group, call::isDone);
    return call.join();
  }

  /**
   * Lets time pass, and then waits for another successful append. Without appends, the groups would
   * pass the progress checks trivially.
   */
  void runFor(long seconds) {
    script.sleep(seconds * Site.SECOND);
    int before = acknowledged;
    script.await(
        "AppendsMakeProgress", () -> "an append for " + group, () -> acknowledged > before);
  }

  /** Gives both groups some time to move their slices away from a faulty member. */
  void allowFailover(long seconds) {
    for (ProgressGroup each : groups()) {
      each.boundNanos = seconds * Site.SECOND + ProgressGroup.PROMPT_NANOS;
      each.mayRedeliver = true;
    }
  }

  /**
   * Stops the load, and checks that every record is accounted for and no consumer stays blocked.
   */
  void finish() {
    mayAppend = process -> false;
    group.endExcuse();
    awaitMembers();
    for (ProgressGroup each : groups()) {
      script.await(
          "GroupsReachTheEnd",
          each::toString,
          () ->
              each.hasFinishedAll() && each.subscriptions().allMatch(status -> status.lag() == 0));
      script.await(
          "StatusRecovers",
          each::toString,
          () ->
              each.statuses().noneMatch(status -> status.state() == ConsumerStatus.State.BLOCKED));
    }
    group
        .options
        .deadLetters()
        .ifPresent(log -> group.checkDeadLetters(script.readAll(site.running().get(0), log)));
  }
}
