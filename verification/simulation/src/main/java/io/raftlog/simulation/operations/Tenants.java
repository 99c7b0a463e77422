package io.raftlog.simulation.operations;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RetryLaterException;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The handler of {@link WaitingKeysScenario}: sends each record to the endpoint of its key's
 * tenant, and checks what the endpoints receive.
 */
final class Tenants {
  private static final Duration LONG_WAIT = Duration.ofHours(1);

  private static final class Tenant {
    final int number;
    final List<Long> offsets = new ArrayList<>();

    /** The index in {@link #offsets} after the last record that the endpoint has received. */
    int next;

    /** The number of records that must never be delivered again. */
    int settled;

    boolean isDown;

    /** Whether the tenant is in a long wait that nothing may end. */
    boolean mustWait;

    Tenant(int number) {
      this.number = number;
    }
  }

  /**
   * Whether only graceful restarts happen, so that each wait is long and must last, and no record
   * may be repeated.
   */
  boolean isCalm = true;

  private final World world;
  private final SeededRandom random;
  private final List<Tenant> all;
  private long endOffset;

  Tenants(World world, int count) {
    this.world = world;
    this.random = world.newRandom();
    this.all = IntStream.range(0, count).mapToObj(Tenant::new).toList();
  }

  long endOffset() {
    return endOffset;
  }

  /** Returns the next records of the log: one for each tenant, with the given probability. */
  List<Message> newRecords(double share) {
    List<Message> messages = new ArrayList<>();
    int start = random.nextInt(all.size());
    for (int i = 0; i < all.size(); i++) {
      Tenant tenant = all.get((start + i) % all.size());
      if (i == 0 || random.chance(share)) {
        tenant.offsets.add(endOffset++);
        messages.add(Message.ofText("event").withTextKey(Integer.toString(tenant.number)));
      }
    }
    return messages;
  }

  /** Takes about the given share of the endpoints down, and brings the others up. */
  void setDown(double share) {
    all.forEach(tenant -> tenant.isDown = random.chance(share));
  }

  /** Must be called before the operator retries the keys. */
  void allowRetries() {
    all.forEach(tenant -> tenant.mustWait = false);
  }

  /** Declares that the group has committed all records that the endpoints have received. */
  void settle() {
    all.forEach(tenant -> tenant.settled = tenant.next);
  }

  /** Forgets the records that a restored log lacks. */
  void truncate(long newEndOffset) {
    endOffset = newEndOffset;
    for (Tenant tenant : all) {
      tenant.offsets.removeIf(offset -> offset >= newEndOffset);
      tenant.next = Math.min(tenant.next, tenant.offsets.size());
    }
  }

  /** Whether each tenant that is up has all its records, and each other tenant has been tried. */
  boolean areServed() {
    return all.stream()
        .allMatch(
            tenant -> tenant.next == tenant.offsets.size() || (tenant.isDown && tenant.mustWait));
  }

  void handle(Instance process, LogRecord record) {
    Tenant tenant = all.get(Integer.parseInt(Objects.requireNonNull(record.keyText())));
    int index = tenant.offsets.indexOf(record.offset());
    process.trace("handle", record.offset() + " of tenant " + tenant.number);
    check(index >= 0 && index <= tenant.next, "KeysStayInOrder", tenant, record);
    check(index >= tenant.settled, "StoredKeysRepeatNothing", tenant, record);
    check(!tenant.mustWait, "WaitsLastUntilTheirOwnGroupChanges", tenant, record);
    if (tenant.isDown) {
      tenant.mustWait = isCalm;
      throw RetryLaterException.forKey(
          "the endpoint is down",
          isCalm ? LONG_WAIT : Duration.ofMillis(random.logUniform(500, 12_000)));
    }
    tenant.next = index + 1;
    tenant.settled = isCalm ? tenant.next : tenant.settled;
  }

  /** Reports a violation instead of throwing it, because the consumer would catch it. */
  private void check(boolean holds, String rule, Tenant tenant, LogRecord record) {
    if (!holds) {
      world.report(
          new Violation(
              rule,
              "offset %s was delivered to tenant %s, which has received %s of %s"
                  .formatted(record.offset(), tenant.number, tenant.next, tenant.offsets)));
    }
  }
}
