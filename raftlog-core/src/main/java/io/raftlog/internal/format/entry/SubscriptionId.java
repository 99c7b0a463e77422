package io.raftlog.internal.format.entry;

/**
 * A durable subscription's name. A consumer group has one subscription, with its own committed
 * offset, for each slice (a subset of the records, like a partition). Slice 3 of 16 of "mails" has
 * the internal name {@code 16/3/mails}. A group with a single slice uses the plain name.
 *
 * @param name the name in its stored form; the rules for producer ids apply
 */
public record SubscriptionId(ProducerId name) implements Subject {
  /**
   * The internal subscription that exists once the log has a state machine. Its committed offset is
   * the offset of the newest snapshot, or 0.
   */
  public static final SubscriptionId SNAPSHOT = new SubscriptionId(ProducerId.internal("snapshot"));

  /**
   * The internal subscription whose committed offset records how far a state machine has applied
   * commands. It does not block trimming.
   */
  public static final SubscriptionId APPLIED = new SubscriptionId(ProducerId.internal("applied"));

  /**
   * The internal subscription whose existence shows that an offset commit with result records
   * ({@link RunKind#RESULTS}) has been appended to the log. It does not block trimming.
   */
  public static final SubscriptionId RESULTS = new SubscriptionId(ProducerId.internal("results"));

  /**
   * The internal subscription whose existence shows that a seek ({@link RunKind#SEEK}) has been
   * appended to the log. It does not block trimming.
   */
  public static final SubscriptionId SEEKS = new SubscriptionId(ProducerId.internal("seeks"));

  /** The maximum number of slices of a group. */
  public static final int MAX_SLICES = 256;

  /** The longest name of a group with several slices, in bytes of UTF-8. */
  public static final int MAX_GROUP_BYTES = 240;

  /**
   * Checks and encodes a name.
   *
   * @param name what the application calls its subscription
   * @return the id
   * @throws IllegalArgumentException when it is empty or longer than {@link
   *     EntryLayout#MAX_PRODUCER_ID_BYTES} bytes of UTF-8
   */
  public static SubscriptionId of(String name) {
    return new SubscriptionId(ProducerId.of(name));
  }

  /** Whether a group with this name can have the given number of slices. */
  public boolean canHave(int slices) {
    return slices == 1 || (slices > 1 && slices <= MAX_SLICES && name.length() <= MAX_GROUP_BYTES);
  }

  /**
   * Returns the id of slice {@code index} of this group, if the group has {@code slices} slices.
   */
  public SubscriptionId slice(int index, int slices) {
    return slices == 1
        ? this
        : new SubscriptionId(ProducerId.internal(slices + "/" + index + "/" + name));
  }

  /**
   * Returns the consumer group that this slice belongs to. Returns this id itself if it does not
   * name one of several slices.
   */
  public SubscriptionId group() {
    if (!name.isInternal()) {
      return this;
    }
    String[] parts = toString().split("/", 3);
    return parts.length == 3 ? of(parts[2]) : this;
  }

  /** Returns this slice's index within its group, starting at 0. */
  public int sliceIndex() {
    return equals(group()) ? 0 : Integer.parseInt(toString().split("/", 3)[1]);
  }

  /** Returns the number of slices in this slice's group. */
  public int sliceCount() {
    return equals(group()) ? 1 : Integer.parseInt(toString().split("/", 3)[0].substring(1));
  }

  @Override
  public String toString() {
    return name.toString();
  }
}
