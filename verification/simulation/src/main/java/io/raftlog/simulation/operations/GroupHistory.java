package io.raftlog.simulation.operations;

import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.Positions;
import io.raftlog.simulation.cluster.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Checks what a group's handlers and its operator have done against the committed log. Owners and
 * committed offsets come from the model {@link Positions}, not from a node's table.
 */
final class GroupHistory {
  private record Claimed(SubscriptionId slice, long generation) {}

  /** One claim of a slice, and its owner's progress. */
  private static final class Owner {
    final String session;
    final long began;
    long committed;

    /** The offset before which all records of the slice have been handled. */
    long handled;

    long idleSinceNanos;

    /** The slice's confirmed offset after this owner's last commit. */
    long confirmed;

    /** The committed offsets of the slices that earlier slice-count changes have replaced. */
    final Map<SubscriptionId, Long> earlier;

    final KeyOrder.Tenure keys;

    Owner(String session, long began, Map<SubscriptionId, Long> earlier, KeyOrder.Tenure keys) {
      this.keys = keys;
      this.earlier = Map.copyOf(earlier);
      this.session = session;
      this.began = began;
      this.committed = began;
      this.handled = began;
    }
  }

  /** The process and the mode of a seek, by which calls are matched with seeks in the log. */
  private record SeekKey(String session, Mode mode) {}

  private final World world;
  private final Site site;
  private final Group group;
  private final Positions positions = new Positions();
  private final Map<SubscriptionId, Long> earlier = new HashMap<>();
  private final Map<SubscriptionId, Long> confirmed = new HashMap<>();
  private final List<LogRecord> records = new ArrayList<>();
  private final KeyOrder keys = new KeyOrder(records);
  private final Map<Claimed, Owner> owners = new LinkedHashMap<>();
  private final Map<SeekKey, List<Long>> seeks = new LinkedHashMap<>();

  GroupHistory(World world, Site site, Group group, List<LogEntry> log) {
    this.world = world;
    this.site = site;
    this.group = group;
    log.stream().filter(entry -> entry.header().kind() == EntryKind.RECORDS).forEach(this::add);
  }

  /**
   * Returns the slice of a record. This mapping must never change, because stored offsets depend on
   * it.
   */
  static int sliceOf(LogRecord record, int slices) {
    return (int) (hashOf(record) % slices);
  }

  static long hashOf(LogRecord record) {
    ByteBuffer key = record.key();
    if (key == null) {
      return record.offset();
    }
    CRC32C crc = new CRC32C();
    crc.update(key);
    return (crc.getValue() * 0x9E3779B97F4A7C15L) >>> 32;
  }

  private void add(LogEntry entry) {
    while (records.size() < entry.header().endOffset()) {
      records.add(entry.record(records.size()));
    }
    for (RunCursor run = new RunCursor(entry.decompressed().bytes().duplicate()); run.nextRun(); ) {
      if (run.isControl() && run.control() instanceof ControlRun.OfSubscription control) {
        boolean wasThere = !positions.of(group.id).isEmpty();
        Mode mode =
            control instanceof ControlRun.Seek seek && seek.group().equals(group.id)
                ? seek.mode()
                : null;
        if (!wasThere || mode == Mode.MOVE) {
          earlier.clear();
          keys.clear();
        } else if (mode == Mode.REWIND && control instanceof ControlRun.Seek rewind) {
          earlier.replaceAll((slice, at) -> Math.min(at, rewind.position()));
        } else if (mode == Mode.RESLICE) {
          positions.of(group.id).forEach((slice, at) -> earlier.merge(slice, at, Math::max));
        }
        positions.add(entry.index(), control);
        Violation.unless(
            wasThere || positions.of(group.id).values().stream().allMatch(at -> at == 0),
            "NoRecordIsSkipped",
            () -> group + " is created by " + control);
        followConfirmed(control, wasThere);
        add(entry.index(), control);
      }
    }
  }

  /**
   * Updates the confirmed offsets, which say how far the group's database has committed. A slice
   * without a confirmed offset has the value {@link ControlRun#UNTRACKED}.
   */
  private void followConfirmed(ControlRun.OfSubscription run, boolean wasThere) {
    boolean isTracked =
        wasThere
            ? !confirmed.containsValue(ControlRun.UNTRACKED)
            : run instanceof ControlRun.Claim claim && claim.tracksStore();
    long initial = isTracked ? 0 : ControlRun.UNTRACKED;
    Map<SubscriptionId, Long> slices = positions.of(group.id);
    confirmed.keySet().retainAll(slices.keySet());
    slices.forEach(
        (slice, position) ->
            confirmed.put(slice, Math.min(confirmed.getOrDefault(slice, initial), position)));
    if (run instanceof ControlRun.Position commit) {
      confirmed.computeIfPresent(
          commit.subscription(), (slice, old) -> Math.max(old, commit.confirmed()));
    }
  }

  private void add(long index, ControlRun.OfSubscription run) {
    SubscriptionId slice = run.subscription();
    if (run instanceof ControlRun.Seek seek && seek.group().equals(group.id)) {
      world.counters.add("consumer.log." + seek.mode());
      keys.add(seek);
      seeks
          .computeIfAbsent(
              new SeekKey(sessionOf(seek.nonce()), seek.mode()), k -> new ArrayList<>())
          .add(seek.position());
    } else if (run instanceof ControlRun.Claim claim && slice.group().equals(group.id)) {
      long position = positions.of(group.id).getOrDefault(slice, -1L);
      // The nonce of a claim that records a backoff has too few random bits to identify its
      // process. Only the current owner writes such a claim, so use that owner's session.
      Owner previous = owners.get(new Claimed(slice, claim.replaces()));
      String session = sessionOf(claim.nonce());
      session = session.isEmpty() && previous != null ? previous.session : session;
      owners.put(new Claimed(slice, index), new Owner(session, position, earlier, keys.add(claim)));
    } else if (run instanceof ControlRun.Position moved) {
      Owner owner = owners.get(new Claimed(slice, moved.generation()));
      if (owner != null) {
        owner.committed = moved.position();
        if (moved.keys() != null) {
          world.counters.add("consumer.log.waitingKeys");
          owner.keys.add(moved, positions.keysOf(slice));
        }
        long stored = confirmed.getOrDefault(slice, ControlRun.UNTRACKED);
        owner.confirmed = stored == ControlRun.UNTRACKED ? Long.MAX_VALUE : stored;
      }
    }
  }

  private String sessionOf(long nonce) {
    return site.sessionByNonce.getOrDefault(nonce & Site.RANDOM_BITS_OF_NONCE, "");
  }

  void check() {
    group.handled.forEach(this::check);
    owners.forEach(
        (claimed, owner) -> {
          if (group.hasWaitingKeys) {
            owner.keys.checkCommits(owed(claimed.slice(), owner), owner.committed, claimed);
            return;
          }
          long unhandled = next(claimed.slice(), owner, owner.handled);
          Violation.unless(
              owner.committed <= unhandled,
              "NoRecordIsSkipped",
              () ->
                  "%s: %s has committed %d, but not handled %d"
                      .formatted(group.storageId, claimed, owner.committed, unhandled));
        });
    checkOrders();
  }

  private void check(Group.Handled call) {
    Owner owner = owners.get(new Claimed(call.slice(), call.generation()));
    if (owner == null || !owner.session.equals(call.session())) {
      throw new Violation("OnlyOwnersHandle", group.storageId + ": no claim for " + call);
    }
    Violation.unless(
        call.beganNanos() >= owner.idleSinceNanos,
        "SlicesStayInOrder",
        () -> group.storageId + ": the call before has not returned: " + call);
    if (group.hasWaitingKeys) {
      owner.keys.check(owed(call.slice(), owner), call);
      if (!call.returned().isCompletedExceptionally()) {
        owner.idleSinceNanos = call.returned().getNow(Long.MAX_VALUE);
      }
    } else {
      checkSliceOrder(call, owner);
    }
  }

  /** The records of a slice that no committed offset covered when an owner claimed it. */
  private List<LogRecord> owed(SubscriptionId slice, Owner owner) {
    List<LogRecord> owed = new ArrayList<>();
    for (long at = next(slice, owner, owner.began);
        at < records.size();
        at = next(slice, owner, at + 1)) {
      owed.add(records.get((int) at));
    }
    return owed;
  }

  private void checkSliceOrder(Group.Handled call, Owner owner) {
    long from = owner.handled;
    for (long offset : call.offsets()) {
      long due = next(call.slice(), owner, from);
      Violation.unless(
          offset == due,
          "SlicesStayInOrder",
          () ->
              "%s: %d is due, after a claim at %d: %s"
                  .formatted(group.storageId, due, owner.began, call));
      from = offset + 1;
    }
    if (!call.returned().isCompletedExceptionally()) {
      owner.idleSinceNanos = call.returned().getNow(Long.MAX_VALUE);
      owner.handled = call.returned().isDone() ? from : owner.handled;
      Violation.unless(
          from > owner.committed || from <= owner.confirmed,
          "CommittedBatchesAreConfirmed",
          () -> "%s: %d is confirmed after %s".formatted(group.storageId, owner.confirmed, call));
    }
  }

  /** The first unhandled record of a slice from an offset on, or the end of the log. */
  private long next(SubscriptionId slice, Owner owner, long from) {
    // With several slices, a slice's name is a marker character followed by count/index/group.
    String[] parts =
        slice.equals(group.id)
            ? new String[] {"1", "0"}
            : slice.toString().substring(1).split("/", 3);
    int slices = Integer.parseInt(parts[0]);
    int index = Integer.parseInt(parts[1]);
    int offset = (int) from;
    while (offset < records.size()
        && (sliceOf(records.get(offset), slices) != index
            || wasHandled(records.get(offset), owner))) {
      offset++;
    }
    return offset;
  }

  private static boolean wasHandled(LogRecord record, Owner owner) {
    return owner.earlier.entrySet().stream()
        .anyMatch(
            old ->
                record.offset() < old.getValue()
                    && sliceOf(record, old.getKey().sliceCount()) == old.getKey().sliceIndex());
  }

  /**
   * Checks that each operator call put at most one seek into the log, and exactly one if it
   * succeeded.
   */
  private void checkOrders() {
    Map<SeekKey, Integer> unsure = new HashMap<>();
    for (Group.Order order : group.orders) {
      SeekKey seekKey = new SeekKey(order.process().session(), order.mode());
      Throwable failure = Futures.failureOf(order.future());
      Violation.unless(
          failure == null
              || failure instanceof RaftLogException
              || failure instanceof IllegalStateException
              || failure instanceof IllegalArgumentException,
          "FailsAsDocumented",
          () -> seekKey + " failed with " + failure);
      // Removing a missing subscription writes no seek, so removals need not have one.
      if (failure != null || !order.future().isDone() || order.mode() == Mode.REMOVE) {
        unsure.merge(seekKey, 1, Integer::sum);
      } else {
        Long offset = order.future().join();
        Violation.unless(
            seeks.getOrDefault(seekKey, new ArrayList<>()).remove(offset),
            "SeeksApplyOnce",
            () -> "%s: the log lacks %s to %d".formatted(group, seekKey, offset));
      }
    }
    seeks.forEach(
        (seekKey, left) ->
            Violation.unless(
                seekKey.mode().hasSlices() || left.size() <= unsure.getOrDefault(seekKey, 0),
                "SeeksApplyOnce",
                () -> "%s: the log has %s too often, to %s".formatted(group, seekKey, left)));
  }

  /** Checks that a node's slices and offsets match the model's replay of the log. */
  void checkTable(NodeId node, Replica log) {
    Map<SubscriptionId, Long> table =
        log.positions().slicesOf(group.id).stream()
            .collect(Collectors.toMap(slice -> slice, log.positions()::positionOf));
    Violation.unless(
        table.equals(positions.of(group.id)),
        "MembersAgree",
        () -> node + " has " + table + ", the log " + positions.of(group.id));
    for (SubscriptionId slice : table.keySet()) {
      long stored = Objects.requireNonNull(log.positions().get(slice)).confirmed();
      Violation.unless(
          stored == confirmed.getOrDefault(slice, ControlRun.UNTRACKED),
          "MembersAgree",
          () -> "%s has confirmed %d for %s, the log %s".formatted(node, stored, slice, confirmed));
    }
  }
}
