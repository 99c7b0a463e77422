package io.raftlog.internal.backup.folder;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the chains that a run must repair. It only lists them, and reads no file. Thread-safe. */
final class Repairs {
  private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

  private Repairs() {}

  /** Returns the names of the selected chains that lack a file which a restore of a point needs. */
  static Set<String> incompleteChains(BackupFolder folder, Point point, Predicate<String> selected)
      throws IOException {
    Set<String> incomplete = new TreeSet<>();
    for (Point.Log log : point.logs()) {
      Chain chain = folder.chain(log.chain());
      // List twice, because a listing during a merge may miss both the old and the new parts.
      if (selected.test(chain.name()) && lacksFiles(chain, log) && lacksFiles(chain, log)) {
        incomplete.add(chain.name());
      }
    }
    return incomplete;
  }

  private static boolean lacksFiles(Chain chain, Point.Log log) throws IOException {
    long next = log.firstIndex();
    for (Chain.File part : chain.parts()) {
      next = part.first() <= next ? Math.max(next, part.last() + 1) : next;
    }
    return next <= log.cutIndex()
        || chain.checkpoints().stream().noneMatch(file -> file.name().equals(log.checkpoint()));
  }

  /**
   * Asks the next run for a repair. A failure stops nothing: the directory of the requests may
   * belong to another user, and the writing member finds missing files by itself.
   */
  static void request(BackupFolder folder, Chain chain) {
    try {
      folder.requestRepair(chain);
    } catch (IOException e) {
      LOG.warn(
          "log={} cannot request a repair in {}: {}; let the service's user write to the directory repairs",
          chain.logId(),
          folder.location(),
          e.toString());
    }
  }
}
