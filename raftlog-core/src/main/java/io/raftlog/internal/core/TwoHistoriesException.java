package io.raftlog.internal.core;

/**
 * Thrown when a follower finds that its committed entries differ from its leader's. The replica
 * stops, and leaves its storage unmarked, because this storage may be the intact one.
 */
public final class TwoHistoriesException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates the exception; {@code difference} says where the histories differ. */
  public TwoHistoriesException(String difference) {
    super(
        "this node and its leader have different committed entries (%s), as when a member was restored from a volume snapshot. Keep this node's data: it may have the only copy of acknowledged records. Stop the node, save the records with `raftlog export LOG FILE --dir DIRECTORY`, and see \"Two histories\" in raftlog's docs/operate/damage.md"
            .formatted(difference));
  }
}
