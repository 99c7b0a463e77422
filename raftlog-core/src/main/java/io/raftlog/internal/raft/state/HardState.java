package io.raftlog.internal.raft.state;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state that must survive every crash (§5.2, figure 2).
 *
 * <p>In an imported or restored log, the upper half of the formation id is the <i>origin</i>, which
 * is derived from the file's checksum, and begins with "RLv8" if the file has compressed entries.
 * The lower half is zero until the bootstrap, and then has 32 random bits and the lowest 32 bits of
 * the origin. A log that is created at runtime derives its id from the catalog's formation id.
 *
 * @param term the latest term that the replica has seen
 * @param votedFor the candidate that got the replica's vote in that term, or null
 * @param formation the random id that the log received at bootstrap, or {@link
 *     Envelope#UNBOOTSTRAPPED} if the replica does not know it yet; until an imported log is
 *     bootstrapped, the value identifies the imported file, see {@link #imported}
 */
public record HardState(long term, @Nullable NodeId votedFor, UUID formation) {
  /** The hard state of a replica whose storage is empty. */
  public static final HardState EMPTY = new HardState(0, null, Envelope.UNBOOTSTRAPPED);

  /** "RLv8": begins the origin of an import with compressed entries. */
  private static final int MAY_COMPRESS = 0x524C7638;

  /**
   * The hard state of an imported log before bootstrap. {@code origin} identifies the imported
   * file.
   */
  public static HardState imported(long term, long origin) {
    return new HardState(term, null, new UUID(origin == 0 ? 1 : origin, 0));
  }

  /** Whether the log was imported, and has not been bootstrapped since. */
  public boolean isUnusedImport() {
    return isUnusedImport(formation);
  }

  /** Whether a formation id belongs to an imported log that has not been bootstrapped. */
  public static boolean isUnusedImport(UUID formation) {
    return !Envelope.isBootstrapped(formation) && !formation.equals(EMPTY.formation());
  }

  public boolean isBootstrapped() {
    return Envelope.isBootstrapped(formation);
  }

  /**
   * Returns this state with a new formation id, built from two random halves. An imported log keeps
   * its <i>origin</i>, the number that identifies the imported file, as the upper half. It also
   * repeats the origin's last 32 bits in the lower half, which {@link #isOfImport} checks.
   */
  public HardState withNewFormation(long upper, long lower) {
    long origin = formation.getMostSignificantBits();
    long own = origin == 0 ? lower : (lower << Integer.SIZE) | Integer.toUnsignedLong((int) origin);
    return bootstrappedAs(new UUID(origin == 0 ? upper : origin, own == 0 ? 1 : own));
  }

  /** Returns the origin of an import with compressed entries. */
  public static long markMayCompress(long upper) {
    return ((long) MAY_COMPRESS << Integer.SIZE) | Integer.toUnsignedLong((int) upper);
  }

  /** Whether a formation id belongs to an imported log. */
  public static boolean isOfImport(UUID formation) {
    return (int) formation.getMostSignificantBits() == (int) formation.getLeastSignificantBits();
  }

  public HardState inTerm(long newTerm) {
    Invariants.check(newTerm > term, "the term must grow", newTerm, term);
    return new HardState(newTerm, null, formation);
  }

  public HardState votingFor(NodeId candidate) {
    Invariants.check(
        votedFor == null || votedFor.equals(candidate), "a second vote in one term", term);
    return new HardState(term, candidate, formation);
  }

  public HardState bootstrappedAs(UUID newFormation) {
    Invariants.check(
        !isBootstrapped() || formation.equals(newFormation), "a second bootstrap in term", term);
    return new HardState(term, votedFor, newFormation);
  }
}
