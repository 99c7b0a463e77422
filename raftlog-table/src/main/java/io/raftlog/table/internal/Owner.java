package io.raftlog.table.internal;

import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The candidate that holds an election.
 *
 * @param id a random id for one call of {@code elect}, so that a restarted instance is a new owner
 * @param instance the id of the member or client, for status messages
 * @param leaseNanos how long other candidates must wait after this owner's last write
 */
public record Owner(UUID id, String instance, long leaseNanos) {
  private static final Duration MIN_LEASE = Duration.ofMillis(100);
  private static final Duration MAX_LEASE = Duration.ofDays(1);

  public Owner {
    checkLease(Duration.ofNanos(leaseNanos));
  }

  public static Duration checkLease(Duration lease) {
    if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
      throw new IllegalArgumentException(
          "the lease must be from 100 ms to 1 day, but was " + lease);
    }
    return lease;
  }

  public byte[] encode() {
    return Fields.encode(
        out -> {
          out.writeLong(id.getMostSignificantBits());
          out.writeLong(id.getLeastSignificantBits());
          Fields.writeText(instance, out);
          out.writeLong(leaseNanos);
        });
  }

  /** Decodes the value of an election. Returns null if nobody owns the election. */
  public static @Nullable Owner decode(byte[] value) {
    return value.length == 0
        ? null
        : Fields.decode(
            value,
            in ->
                new Owner(
                    new UUID(in.readLong(), in.readLong()), Fields.readText(in), in.readLong()));
  }
}
