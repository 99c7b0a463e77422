package io.raftlog.simulation.operations;

import io.raftlog.Consistency;
import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The partial faults under which consumer groups must make progress. Each scenario keeps its fault
 * in place for longer than a record may wait, so that healing cannot hide a stall.
 */
public final class ProgressScenarios {
  private record Scenario(String name, Consumer<ProgressScenarios> steps) {}

  private static final List<Scenario> ALL =
      List.of(
          new Scenario("exhaustedDisk", ProgressScenarios::exhaustedDisk),
          new Scenario("deadLetterOnFullDisks", ProgressScenarios::deadLetterOnFullDisks),
          new Scenario("sliceCountChange", run -> run.sliceCountChange(7)),
          new Scenario("laggingReplica", run -> run.laggingReplica(false)),
          new Scenario("handlerTimeout", ProgressScenarios::handlerTimeout),
          new Scenario("hungAfterClose", ProgressScenarios::hungAfterClose),
          new Scenario("deadLetterTooLarge", ProgressScenarios::deadLetterTooLarge),
          new Scenario("crashingRecord", ProgressScenarios::crashingRecord),
          new Scenario("stuckCallbacks", ProgressScenarios::stuckCallbacks),
          new Scenario("slowHandler", ProgressScenarios::slowHandler),
          new Scenario("hungHandler", ProgressScenarios::hungHandler),
          new Scenario("hangingRecord", ProgressScenarios::hangingRecord),
          new Scenario("crashLoop", ProgressScenarios::crashLoop),
          new Scenario("outage", ProgressScenarios::outage),
          new Scenario("delay", ProgressScenarios::delay),
          new Scenario("pause", ProgressScenarios::pause),
          new Scenario("restartsDuringBackoff", ProgressScenarios::restartsDuringBackoff),
          new Scenario("restartsDuringSlowCalls", ProgressScenarios::restartsDuringSlowCalls),
          new Scenario("isolatedLeader", ProgressScenarios::isolatedLeader),
          new Scenario("ownerUnheardByNewLeader", ProgressScenarios::ownerUnheardByNewLeader),
          new Scenario(
              "hangingRecordWithoutDeadLetters",
              ProgressScenarios::hangingRecordWithoutDeadLetters),
          new Scenario("slowRecords", ProgressScenarios::slowRecords),
          new Scenario("unreadyMember", ProgressScenarios::unreadyMember),
          new Scenario("laggingReplicaWithCommits", run -> run.laggingReplica(true)),
          new Scenario("sliceCountMultiplied", run -> run.sliceCountChange(16)));

  /** The number of scenarios. Any run of this many consecutive seeds covers each scenario once. */
  public static final int COUNT = ALL.size();

  private static final long FOREVER_NANOS = 3_600 * Site.SECOND;
  private static final Duration HANDLER_TIMEOUT = Duration.ofSeconds(2);

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final ProgressLoad load;
  private final ProgressGroup group;

  /** How often the handler has received a record with the special key. */
  private int specialCalls;

  private ProgressScenarios(World world, String name) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "progress");
    this.random = world.newRandom();
    this.load = new ProgressLoad(world, site, script, name);
    this.group = load.group;
    site.isHealed = true; // disable random faults
  }

  /** Runs the scenario that a seed selects, and throws the first violation. */
  public static void run(World world, long seed) {
    Scenario scenario = ALL.get(Math.floorMod(seed - 1, COUNT));
    ProgressScenarios run = new ProgressScenarios(world, scenario.name);
    run.script.note(scenario.name, "");
    run.script.runToEnd(
        () -> {
          scenario.steps.accept(run);
          run.load.finish();
        });
  }

  private void exhaustedDisk() {
    startWithDeadLetters();
    NodeProcess owner = anyOwner();
    load.allowFailover(7);
    owner.server.reportSpace(DiskSpace.Level.EXHAUSTED);
    load.runFor(4);
    group.deadOffset = appendSpecial(otherThan(owner), process -> fail()).offset();
    load.runFor(14);
    requireProblem(owner, "disk");
    owner.server.reportSpace(DiskSpace.Level.OK);
  }

  private void laggingReplica(boolean hasCommitsInFlight) {
    group.options = group.options.withSlices(4);
    load.start();
    NodeProcess follower =
        any(process -> !log(process).status().leader().equals(Optional.of(process.id())));
    load.allowFailover(10);
    if (hasCommitsInFlight && random.chance(0.5)) {
      script.note("slowDisk", follower.session());
      follower.server.extraSyncNanos = 28 * Site.SECOND;
    } else {
      if (!hasCommitsInFlight) {
        // Let the commits finish. A stuck commit makes the consumer unfit too, which would hide
        // whether its lag does.
        load.mayAppend = process -> false;
        script.sleep(3 * Site.SECOND);
        load.mayAppend = process -> true;
      }
      script.note("starved", follower.session());
      site.starved.add(follower.id());
    }
    load.runFor(25);
    site.starved.clear();
    follower.server.extraSyncNanos = 0;
  }

  /**
   * A member restarts with a misspelled log. It stays unready, although it has the consumed log.
   */
  private void unreadyMember() {
    site.servers.forEach(each -> each.logs.add("accounts"));
    group.options = group.options.withSlices(6);
    startWithDeadLetters();
    load.allowFailover(8);
    Server server = anyOwner().server;
    restartWithLog(server, "accounts", "acounts");
    group.behavior =
        (process, record) ->
            group.require(
                process.server != server,
                "UnreadyMembersStandBy",
                () -> process.session() + " has received a record before it was ready");
    load.runFor(15);

    group.behavior = (process, record) -> {};
    List<NodeProcess> others =
        site.running().stream().filter(process -> process.server != server).toList();
    others.forEach(process -> group.feed(process).close());
    load.runFor(15);
    group.require(!server.isReady(), "LastingFaultsMakeMembersUnready", server::toString);

    others.forEach(group::consume);
    restartWithLog(server, "acounts", "accounts");
    load.runFor(3);
    script.await("SlicesEvenOut", group::toString, group::isBalanced);
  }

  private static void restartWithLog(Server server, String dropped, String added) {
    server.logs.remove(dropped);
    server.logs.add(added);
    server.crash(Site.SECOND);
  }

  private void stuckCallbacks() {
    startWithDeadLetters();
    NodeProcess owner = anyOwner();
    // Without its executor, the owner could not complete the futures of its own appends.
    load.mayAppend = process -> process != owner;
    load.runFor(2);
    load.allowFailover(15);
    Runnable unblock = owner.runtime.blockCallbacks();
    // The longer run includes the owner's next chance to take slices.
    load.runFor(random.pick(List.of(28, 28, 70)));
    unblock.run();
  }

  /**
   * Runs a slow handler call. Outlasting the lease must not cause a redelivery or hold up other
   * slices.
   */
  private void slowHandler() {
    site.handlersMayBlock = true;
    startWithDeadLetters();
    long seconds = random.between(4, 15);
    excuseSpecialSliceAsLag();
    appendSpecial(anyOwner(), process -> process.deliveries.sleep(seconds * Site.SECOND));
    load.runFor(seconds);
    requireCallsAtMost(1);
  }

  /**
   * Every call hangs on one instance. No record is to blame, so none may go to the dead-letter log.
   */
  private void handlerTimeout() {
    site.handlersMayBlock = true;
    group.options = group.options.withHandlerTimeout(HANDLER_TIMEOUT);
    startWithDeadLetters();
    NodeProcess owner = anyOwner();
    group.boundNanos += 2 * HANDLER_TIMEOUT.toNanos();
    group.behavior =
        (process, record) -> {
          if (process == owner) {
            hang(process);
          }
        };
    load.runFor(random.pick(List.of(15, 15, 45)));
  }

  /** One record hangs on every instance. */
  private void hangingRecord() {
    site.handlersMayBlock = true;
    // During the longer timeout, the previous owner becomes fit again and causes a rebalance.
    Duration timeout = random.chance(0.2) ? Duration.ofSeconds(35) : HANDLER_TIMEOUT;
    group.options = group.options.withHandlerTimeout(timeout);
    startWithDeadLetters();
    // A failed batch does not count as an attempt, and each timeout may move the slice.
    int calls = group.options.attempts() + 1;
    group.boundNanos += calls * (timeout.toNanos() + ProgressGroup.PROMPT_NANOS);
    awaitDeadLetter(ProgressScenarios::hang);
    requireCallsAtMost(calls);
  }

  /**
   * A record hangs in every call until the cause ends, and a second record until the operator skips
   * it.
   */
  private void hangingRecordWithoutDeadLetters() {
    site.handlersMayBlock = true;
    Duration backoff = Duration.ofMillis(10);
    group.options =
        group
            .options
            .withSlices(4)
            .withHandlerTimeout(Duration.ofMillis(100))
            .withBackoff(backoff, backoff);
    load.start();
    excuseSpecialSliceAsLag();
    long recovering = appendSpecial(anyOwner(), ProgressScenarios::hang).offset();
    script.sleep(5 * Site.SECOND);
    onSpecial(process -> {});
    group.endExcuse();
    group.boundNanos +=
        5 * Site.SECOND; // the next call is due when the first call's age has doubled
    while (!group.isFinished(recovering)) {
      script.sleep(Site.SECOND);
    }

    specialCalls = 0;
    excuseSpecialSliceAsLag();
    long offset = appendSpecial(any(process -> true), ProgressScenarios::hang).offset();
    load.runFor(15);
    // Each instance makes three calls, and one more whenever the first call's age has doubled.
    requireCallsAtMost(site.running().size() * 12);
    script.await(
        "StallsAreReported", group::toString, () -> group.isBlockedBy("have not returned"));
    group.excuseAsLag(job -> true);
    group.mayRedeliver = true; // a skip fences the owners
    group.skipped(offset);
    load.await("the skip", log(any(process -> true)).skip(group.name, offset));
  }

  /**
   * Two records exceed the timeout once each, while no other records arrive. The instances are
   * healthy, so they must keep their shares of the slices.
   */
  private void slowRecords() {
    site.handlersMayBlock = true;
    group.options = group.options.withSlices(6).withMaxBatch(1).withHandlerTimeout(HANDLER_TIMEOUT);
    group.boundNanos += 2 * HANDLER_TIMEOUT.toNanos();
    load.start();
    load.mayAppend = process -> false;
    for (int records = 0; records < 2; records++) {
      hangNextSpecialCall(FOREVER_NANOS);
      script.sleep(6 * Site.SECOND);
      group.require(
          group.isBalanced(), "SlicesEvenOut", () -> "a healthy instance has lost its slices");
    }
    // A record that is slow on every instance may move the slices, but only for a few seconds.
    excuseSpecialSliceAsLag();
    appendSpecial(anyOwner(), ProgressScenarios::hang);
    script.sleep(20 * Site.SECOND);
    group.require(
        group.isBalanced(),
        "SlicesEvenOut",
        () -> "a healthy instance has not got its slices back");
    onSpecial(process -> {});
    script.sleep(30 * Site.SECOND); // until the record's backoff has ended
    load.mayAppend = process -> true;
  }

  private void hungHandler() {
    hangOnce(66 * Site.SECOND);
    group.excuse(
        this::isInSpecialSlice, 61 * Site.SECOND, () -> group.isBlockedBy("withHandlerTimeout"));
    script.sleep(65 * Site.SECOND);
    requireCallsAtMost(1);
  }

  private void hungAfterClose() {
    NodeProcess owner = hangOnce(FOREVER_NANOS);
    group.feed(owner).close();
    load.runFor(30);
    group.endExcuse();
    load.await("the stop", group.feed(owner).stopped());
  }

  /** Starts the load, blocks one call of the handler, and returns that call's process. */
  private NodeProcess hangOnce(long nanos) {
    site.handlersMayBlock = true;
    load.start();
    excuseSpecialSliceAsLag();
    NodeProcess owner = hangNextSpecialCall(nanos);
    site.handlersMayBlock = false;
    return owner;
  }

  /**
   * Appends a record with the special key, blocks its first call, and returns that call's process.
   */
  private NodeProcess hangNextSpecialCall(long nanos) {
    CompletableFuture<NodeProcess> hung = new CompletableFuture<>();
    appendSpecial(
        anyOwner(),
        process -> {
          if (hung.complete(process)) {
            process.deliveries.sleep(nanos);
          }
        });
    return load.await("the handler's call", hung);
  }

  private void crashingRecord() {
    site.handlersMayBlock = true;
    startWithDeadLetters();
    int crashes = group.options.attempts() + 3;
    load.allowFailover(8L * crashes);
    awaitDeadLetter(
        process -> {
          requireCallsAtMost(crashes);
          world.queue.after(0, () -> process.server.crash(random.between(0, 2 * Site.SECOND)));
          hang(process);
        });
  }

  private void crashLoop() {
    startWithDeadLetters();
    Server server = anyOwner().server;
    load.allowFailover(8);
    long periodNanos = random.between(Site.SECOND, 4 * Site.SECOND);
    for (long end = world.now() + 25 * Site.SECOND; world.now() < end; ) {
      server.crash(random.nextLong(periodNanos / 2));
      script.sleep(periodNanos);
    }
  }

  private void deadLetterOnFullDisks() {
    site.handlersMayBlock = true;
    startWithDeadLetters();
    excuseSpecialSliceAsLag();
    group.deadOffset =
        appendSpecial(
                anyOwner(),
                process -> {
                  if (specialCalls == 1) {
                    site.members().forEach(server -> server.reportSpace(DiskSpace.Level.FULL));
                    process.deliveries.sleep(3 * Site.SECOND); // until the members have noticed
                  }
                  fail();
                })
            .offset();
    expectUnwritableDeadLetter();
    site.members().forEach(server -> server.reportSpace(DiskSpace.Level.OK));
    group.boundNanos += 5 * Site.SECOND; // the maximum backoff of a dead-letter append
  }

  private void deadLetterTooLarge() {
    group.options = group.options.withDeadLetters(Site.SMALL_LOG);
    load.start();
    long offset = appendSpecial(anyOwner(), process -> fail()).offset();
    expectUnwritableDeadLetter();
    group.require(
        group.statuses().anyMatch(status -> status.blockedOffset().equals(OptionalLong.of(offset))),
        "StallsAreReported",
        () -> "no status names offset " + offset);
    group.excuseAsLag(job -> true);
    group.mayRedeliver = true; // a skip fences the owners
    group.skipped(offset);
    load.await("the skip", log(anyOwner()).skip(group.name, offset));
  }

  private void expectUnwritableDeadLetter() {
    group.excuse(this::isInSpecialSlice, 8 * Site.SECOND, () -> group.isBlockedBy("dead letter"));
    script.sleep(18 * Site.SECOND);
    requireCallsAtMost(group.options.attempts() + 1); // a failed batch is not counted as an attempt
  }

  /** A rolling update raises the slice count while one key has a backlog of a minute. */
  private void sliceCountChange(int slices) {
    site.handlersMayBlock = true;
    group.options = group.options.withSlices(4).withMaxBatch(1);
    startWithDeadLetters();
    excuseSpecialSliceAsLag();
    group.boundNanos += ProgressGroup.PROMPT_NANOS;
    onSpecial(process -> process.deliveries.sleep(Site.SECOND));
    for (int i = 0; i < 60; i++) {
      var unused = load.append(anyOwner(), ProgressLoad.SPECIAL_KEY, ProgressLoad.PAYLOAD_BYTES);
    }
    load.runFor(3);
    group.options = group.options.withSlices(slices);
    for (NodeProcess process : site.running()) {
      script.sleep(random.nextLong(2 * Site.SECOND));
      group.feed(process).close();
      load.await("the stop", group.feed(process).stopped());
      group.consume(process);
    }
    excuseSpecialSliceAsLag();
    load.runFor(14);
    group.require(
        group.isBalanced(), "SlicesEvenOut", () -> "the new slices are not evenly assigned");
    onSpecial(process -> {});
  }

  private void outage() {
    startWithDeadLetters();
    Duration wait = Duration.ofMillis(random.between(500, 3_000));
    group.behavior =
        (process, record) -> {
          throw new RetryLaterException("the database is down", wait);
        };
    group.excuseAsLag(job -> true);
    load.runFor(1);
    group.excuse(job -> true, 2 * Site.SECOND, () -> group.reports("the database is down"));
    // The fifth wait blocks, and begins after four waits of up to 3 s.
    load.runFor(14);
    group.excuse(job -> true, 0, () -> group.isBlockedBy("the database is down"));
    load.runFor(45);
    group.behavior = (process, record) -> {};
  }

  private void delay() {
    Duration delay = Duration.ofMillis(random.between(500, 8_000));
    group.options = group.options.withDelay(delay);
    group.boundNanos += delay.toNanos();
    group.behavior =
        (process, record) ->
            group.require(
                process.wallMillis() >= record.timestamp() + delay.toMillis(),
                "NoRecordIsEarly",
                () -> "offset " + record.offset() + " is not due");
    load.start();
    load.runFor(4);
    group.feed(anyOwner()).close();
    load.runFor(6);
  }

  /** Pauses the group, and checks that the pause also applies to a restarted instance. */
  private void pause() {
    load.start();
    NodeProcess operator = any(process -> true);
    group.excuse(
        job -> true,
        2 * Site.SECOND,
        () ->
            log(operator).groups().stream()
                .anyMatch(status -> status.name().equals(group.name) && status.isPaused()));
    load.await("the pause", log(operator).pause(group.name));
    long end = load.await("the end offset", log(operator).endOffset(Consistency.LINEARIZABLE));
    group.behavior =
        (process, record) ->
            group.require(
                record.offset() < end,
                "PausedGroupsHandleNothing",
                () -> "offset " + record.offset() + " was appended after the pause");
    load.runFor(3);
    load.bystander.mayRedeliver = true;
    load.bystander.boundNanos += ProgressGroup.PROMPT_NANOS;
    otherThan(operator).server.crash(Site.SECOND);
    load.runFor(10);
    group.behavior = (process, record) -> {};
    group.endExcuse();
    load.await("the resumption", log(operator).resume(group.name));
  }

  /**
   * Restarts the owner of a failing record repeatedly. The record must get all its attempts and
   * backoffs, and the restarts must not postpone it indefinitely.
   */
  private void restartsDuringBackoff() {
    Duration backoff = Duration.ofMillis(random.between(1_000, 12_000));
    group.options = group.options.withBackoff(backoff, backoff).withMaxBatch(1);
    startWithDeadLetters();
    int attempts = group.options.attempts();
    group.boundNanos += attempts * (backoff.toNanos() + ProgressGroup.PROMPT_NANOS);
    long[] lastCallNanos = {0};
    group.deadOffset =
        appendSpecial(
                anyOwner(),
                process -> {
                  long nanos = world.now() - lastCallNanos[0];
                  lastCallNanos[0] = world.now();
                  group.require(
                      specialCalls == 1 || nanos >= backoff.toNanos(),
                      "OrderlyEndsKeepTheBackoff",
                      () ->
                          "a call follows after %d ms instead of %s"
                              .formatted(nanos / Site.MILLI, backoff));
                  fail();
                })
            .offset();
    while (!group.isFinished(group.deadOffset)) {
      script.sleep(random.nextLong(2 * Site.SECOND));
      restartInOrder(random.chance(0.5));
    }
    group.require(
        specialCalls >= attempts,
        "OrderlyEndsUseNoAttempt",
        () -> "a dead letter after %d of %d attempts".formatted(specialCalls, attempts));
  }

  /**
   * Restarts the owner's node during handler calls that outlast the shutdown. A graceful shutdown
   * must not be mistaken for a crash caused by the record.
   */
  private void restartsDuringSlowCalls() {
    site.handlersMayBlock = true;
    startWithDeadLetters();
    excuseSpecialSliceAsLag();
    group.boundNanos += ProgressGroup.PROMPT_NANOS;
    appendSpecial(
        anyOwner(),
        process -> {
          process.deliveries.sleep(8 * Site.SECOND);
          throw new RetryLaterException("the database is down", Duration.ofMillis(100));
        });
    for (int restarts = 0; restarts < 3; restarts++) {
      load.runFor(1);
      restartInOrder(true);
    }
    load.runFor(2);
    onSpecial(process -> {});
    load.runFor(8);
  }

  /** Gracefully restarts the owner of the special key's slice: its node, or only its consumer. */
  private void restartInOrder(boolean isWholeNode) {
    NodeProcess owner = ownerOfSpecialSlice();
    script.note("restart", owner.session());
    if (isWholeNode) {
      owner.close();
      script.await(
          "MembersBecomeReady",
          owner::session,
          () -> !owner.isAlive() && site.members().stream().allMatch(Server::isReady));
    } else {
      group.feed(owner).close();
      load.await("the stop", group.feed(owner).stopped());
      group.consume(owner);
    }
  }

  /** Isolates the leader, and sometimes pauses it, while its consumer works through a backlog. */
  private void isolatedLeader() {
    NodeProcess owner = startBacklog();
    lead(owner);
    // A paused process could not complete its own appends in time.
    load.mayAppend = process -> process != owner;
    script.sleep(random.between(Site.SECOND, 3 * Site.SECOND));
    script.note("isolate", owner.session());
    site.network.isolate(owner.id());
    if (random.chance(0.3)) {
      owner.pause(random.between(1, 6) * Site.SECOND);
    }
    endPartitionLater();
  }

  /**
   * Transfers the leadership to a node that cannot hear the owner of a backlog, while that owner
   * still holds its lease.
   */
  private void ownerUnheardByNewLeader() {
    NodeProcess owner = startBacklog();
    NodeProcess deaf = otherThan(owner);
    NodeProcess leader = any(process -> process != owner && process != deaf);
    lead(leader);
    script.note("cut", owner.session() + " from " + deaf.session());
    site.network.cut(owner.id(), deaf.id());
    site.network.cut(deaf.id(), owner.id());
    script.sleep(random.between(Site.SECOND, 5 * Site.SECOND));
    do {
      // If the owner has been elected meanwhile, it cannot transfer its leadership across the cut.
      transfer(from -> from == owner ? leader : deaf);
    } while (log(deaf).status().role() != LogStatus.Role.LEADER);
    endPartitionLater();
  }

  /**
   * Starts the load, creates a long backlog for the special key, and returns the owner of its
   * slice.
   */
  private NodeProcess startBacklog() {
    site.handlersMayBlock = true;
    group.options = group.options.withMaxBatch(1);
    load.start();
    load.allowFailover(8);
    excuseSpecialSliceAsLag();
    onSpecial(process -> process.deliveries.sleep(100 * Site.MILLI));
    for (int i = 0; i < 200; i++) {
      var unused = load.append(anyOwner(), ProgressLoad.SPECIAL_KEY, ProgressLoad.PAYLOAD_BYTES);
    }
    load.runFor(1);
    return ownerOfSpecialSlice();
  }

  private void endPartitionLater() {
    script.sleep(8 * Site.SECOND);
    site.network.heal();
    onSpecial(process -> {});
  }

  private void lead(NodeProcess next) {
    transfer(from -> next);
  }

  private void transfer(UnaryOperator<NodeProcess> successorOf) {
    Predicate<NodeProcess> leads = each -> log(each).status().role() == LogStatus.Role.LEADER;
    script.insist(
        "transfer the leadership",
        () -> site.where(server -> server.process().filter(leads).isPresent()),
        agent -> {
          NodeProcess from = any(leads);
          return log(from).transferLeadership(successorOf.apply(from).id().value());
        });
  }

  private NodeProcess ownerOfSpecialSlice() {
    Predicate<NodeProcess> isOwner =
        process -> group.hasFeed(process) && group.slicesOf(process).contains(specialSlice());
    script.await(
        "GroupsMakeProgress", group::toString, () -> site.running().stream().anyMatch(isOwner));
    return any(isOwner);
  }

  private void startWithDeadLetters() {
    group.options = group.options.withDeadLetters(Queues.DEAD_LETTERS);
    load.start();
  }

  /** Sets what the handler does with records that have the special key. */
  private void onSpecial(Consumer<NodeProcess> action) {
    group.behavior =
        (process, record) -> {
          if (ProgressGroup.keyOf(record) == ProgressLoad.SPECIAL_KEY) {
            specialCalls++;
            process.trace("special", "offset " + record.offset());
            action.accept(process);
          }
        };
  }

  /**
   * Appends a record that triggers an action in the handler, and is too large for {@link
   * Site#SMALL_LOG}, even with the 16 KiB that a dead letter may add.
   */
  private ProgressGroup.Job appendSpecial(NodeProcess producer, Consumer<NodeProcess> action) {
    onSpecial(action);
    return load.await(
        "the append",
        load.append(producer, ProgressLoad.SPECIAL_KEY, Site.SMALL_PAYLOAD_BYTES + (16 << 10)));
  }

  /**
   * Appends a record with the special key, and waits until it is in the dead-letter log. The
   * progress check ends the run if that takes too long.
   */
  private void awaitDeadLetter(Consumer<NodeProcess> action) {
    // Append through another node, because the owner might crash before it sees the
    // acknowledgement.
    int slice = specialSlice();
    group.deadOffset =
        appendSpecial(any(process -> !group.slicesOf(process).contains(slice)), action).offset();
    while (!group.isFinished(group.deadOffset)) {
      script.sleep(Site.SECOND);
    }
  }

  private int specialSlice() {
    return new ProgressGroup.Job(0, ProgressLoad.SPECIAL_KEY).slice(group.options.slices());
  }

  private boolean isInSpecialSlice(ProgressGroup.Job job) {
    return job.slice(group.options.slices()) == specialSlice();
  }

  /**
   * Lets the records in the special key's slice wait. The slice is determined from the current
   * slice count, even if the options change later.
   */
  private void excuseSpecialSliceAsLag() {
    int count = group.options.slices();
    int slice = specialSlice();
    group.excuseAsLag(job -> job.slice(count) == slice);
  }

  private void requireCallsAtMost(int limit) {
    group.require(
        specialCalls <= limit,
        "AttemptsAreLimited",
        () -> "a record was delivered %d times, with a limit of %d".formatted(specialCalls, limit));
  }

  private void requireProblem(NodeProcess process, String cause) {
    group.require(
        group.feed(process).status().problem().contains(cause),
        "StallsAreReported",
        () -> process.session() + " does not mention its " + cause);
  }

  private NodeProcess anyOwner() {
    script.await("SlicesEvenOut", group::toString, group::isBalanced);
    return any(process -> !group.slicesOf(process).isEmpty());
  }

  private NodeProcess otherThan(NodeProcess excluded) {
    return any(process -> process != excluded);
  }

  private NodeProcess any(Predicate<NodeProcess> which) {
    return random.pick(site.running().stream().filter(which).toList());
  }

  private static RaftLog log(NodeProcess process) {
    return process.log(ProgressLoad.LOG);
  }

  private static void hang(NodeProcess process) {
    process.deliveries.sleep(FOREVER_NANOS);
  }

  private static void fail() {
    throw new IllegalArgumentException("the record is invalid");
  }
}
