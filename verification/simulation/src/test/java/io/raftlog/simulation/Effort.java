package io.raftlog.simulation;

/**
 * Chooses the size of a long run by {@code -Deffort}: unset for the default build, {@code ci} or
 * {@code full}.
 */
public final class Effort {
  private Effort() {}

  /** Returns how many seeds to skip: in CI, the default build has already run its own seeds. */
  public static int skippedSeeds(int byDefault) {
    return choose(0, byDefault, 0);
  }

  /** Returns the value for the effort of this build. */
  public static int choose(int byDefault, int ci, int full) {
    String effort = System.getProperty("effort", "");
    return switch (effort) {
      case "" -> byDefault;
      case "ci" -> ci;
      case "full" -> full;
      default -> throw new IllegalArgumentException("effort must be ci or full, not " + effort);
    };
  }
}
