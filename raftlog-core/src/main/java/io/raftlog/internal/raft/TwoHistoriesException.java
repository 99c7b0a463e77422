package io.raftlog.internal.raft;

/**
 * Thrown when a follower finds that its committed entries differ from its leader's. The replica
 * stops, and leaves its storage unmarked, because this storage may be the intact one.
 *
 * <p>A restored member can let a term be used twice, so that equal terms no longer imply equal
 * entries. A follower therefore makes three comparisons:
 *
 * <ul>
 *   <li>After a rejection, the leader resends the last matching entry. Its timestamp must equal the
 *       follower's.
 *   <li>A leader's checkpoint must not go back in term, or in time without a recorded clock
 *       correction ({@code TimeSteps}).
 *   <li>The chained checksums of the committed terms ({@code Lineage}) must be equal. Voters also
 *       ignore a candidate with another checksum.
 * </ul>
 *
 * <p>Comparing the leader's name would not work, because the restored member can lead both times,
 * and a term's first entry may have been trimmed. Random terms would exceed the limit on how far a
 * term may jump.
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
