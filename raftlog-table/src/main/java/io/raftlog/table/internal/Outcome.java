package io.raftlog.table.internal;

import io.raftlog.BackpressureException;
import io.raftlog.Codec;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link Command}. It never contains a value of the map, because members store
 * responses to deduplicate retries.
 *
 * @param version the key's version after the command
 * @param owner the election's owner after a command for an election; otherwise null
 */
public record Outcome(Status status, long version, @Nullable Owner owner) {
  public static final Codec<Outcome> CODEC = Codec.of(Outcome::encode, Outcome::decode);

  /** What happened. The ordinals are stored, so add new constants only at the end. */
  public enum Status {
    APPLIED,
    CONFLICT,
    FULL
  }

  private byte[] encode() {
    return Fields.encode(
        out -> {
          Fields.writeConstant(status, out);
          out.writeLong(version);
          Fields.writeValue(owner == null ? Row.NO_VALUE : owner.encode(), out);
        });
  }

  static Outcome decode(byte[] bytes) {
    return Fields.decode(
        bytes,
        in ->
            new Outcome(
                Fields.readConstant(Status.values(), in),
                in.readLong(),
                Owner.decode(Fields.readValue(in))));
  }

  /** Returns whether the command was applied. Throws if the table was too full for it. */
  boolean isAppliedOrThrow() {
    if (status == Status.FULL) {
      throw new BackpressureException(
          "the table is full, so nothing was changed; remove keys, or raise its limit with Table.setMaxBytes");
    }
    return status == Status.APPLIED;
  }
}
