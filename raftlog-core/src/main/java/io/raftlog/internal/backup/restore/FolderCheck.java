package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The result of checking every file of a backup folder. An incomplete file that a killed run has
 * left is no problem, because nothing refers to it.
 *
 * @param periods sorted by log, and then by age
 * @param clusters the clusters that wrote the points, oldest first
 * @param omissions what a restore of the newest intact point would lack
 */
public record FolderCheck(
    List<Period> periods,
    List<Period.Writer> clusters,
    List<String> problems,
    List<String> omissions) {
  /** What the points need of a chain, with the newest point that names the same checkpoint. */
  private record Use(Path point, Point.Log log) {}

  /** Whether a directory is a backup folder, as opposed to a node's data directory. */
  public static boolean isBackupFolder(Path root) throws IOException {
    return !new BackupFolder(root).hours().isEmpty();
  }

  /** Checks a folder, and asks the next run to repair each chain that has a problem. */
  public static FolderCheck of(Path root, Consumer<String> progress) throws IOException {
    BackupFolder folder = new BackupFolder(root);
    Point newest = FolderPoints.newest(folder);
    Map<String, Period> periods = new LinkedHashMap<>();
    Map<String, Map<String, Use>> uses = new HashMap<>();
    List<String> problems = new ArrayList<>();
    Map<String, String> corruptPoints = new HashMap<>();
    Map<Long, Period.Writer> clusters = new TreeMap<>();
    Set<Long> sequences = new HashSet<>();
    for (BackupFolder.Hour hour : folder.hours()) {
      progress.accept("checking " + hour.path());
      for (Point.File file : hour.points()) {
        try {
          Point point = Point.read(file);
          sequences.add(file.sequence());
          clusters.compute(point.firstSequence(), (key, had) -> Period.Writer.extend(had, point));
          for (Point.Log log : point.logs()) {
            periods.compute(log.chain(), (key, had) -> Period.extend(had, point, log));
            uses.computeIfAbsent(log.chain(), chain -> new HashMap<>())
                .put(log.checkpoint(), new Use(file.path(), log));
          }
          if (corruptPoints.containsKey(point.previous())) {
            problems.add(corruptPoints.remove(point.previous()));
          }
        } catch (FolderFiles.CorruptException e) {
          corruptPoints.put(file.name(), String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
          // The point has just been pruned.
        }
      }
    }
    List<String> omissions = new ArrayList<>(newest.omissions());
    for (Point.File file : FolderPoints.unreadableAfter(folder, newest)) {
      // Only a point that was once intact can have a confirmation.
      (file.confirmedMillis() == 0 ? omissions : problems)
          .add(FolderPoints.describeLoss(file, newest));
    }
    checkChains(folder, newest, uses, sequences, progress, problems);
    return new FolderCheck(
        periods.values().stream().sorted(Comparator.comparing(Period::log)).toList(),
        List.copyOf(clusters.values()),
        problems,
        omissions);
  }

  /** {@code sequences} has the sequence numbers of the intact points. */
  private static void checkChains(
      BackupFolder folder,
      Point newest,
      Map<String, Map<String, Use>> uses,
      Set<Long> sequences,
      Consumer<String> progress,
      List<String> problems)
      throws IOException {
    TreeSet<String> chains = new TreeSet<>(uses.keySet());
    for (Chain chain : folder.chains()) {
      if (chain.sequence() < newest.file().sequence() && !sequences.contains(chain.sequence())) {
        chains.add(chain.name()); // Its records are kept longer than its points.
      }
    }
    boolean affectsNewest = false;
    for (String name : chains) {
      progress.accept("checking " + name);
      Chain chain = folder.chain(name);
      Collection<Use> used = uses.getOrDefault(name, Map.of()).values();
      boolean isWhole = !used.isEmpty() && sequences.contains(chain.sequence());
      // Check twice, because a run may have merged or pruned the listed files.
      List<String> found = check(chain, used, isWhole);
      found = found.isEmpty() ? found : check(chain, used, isWhole);
      found.forEach(problem -> problems.add("log %s: %s".formatted(chain.logId(), problem)));
      if (!found.isEmpty()) {
        affectsNewest |= newest.log(chain).isPresent();
        requestRepair(folder, chain, problems);
      }
    }
    Point working = affectsNewest ? WorkingPoint.find(folder, newest, null) : newest;
    if (!newest.equals(working)) {
      problems.add(
          "the newest restore point, %s, cannot be restored; %s"
              .formatted(newest.file().name(), WorkingPoint.describe(folder, newest, working)));
    }
  }

  /**
   * Checks a chain's files. {@code isWhole} says that its first point still exists, so that any
   * earlier part was left by a killed run.
   */
  private static List<String> check(Chain chain, Collection<Use> uses, boolean isWhole)
      throws IOException {
    List<String> problems = new ArrayList<>();
    List<Chain.File> parts = uses.isEmpty() ? chain.partsOfEndedChain() : chain.partsOfLiveChain();
    long next = parts.isEmpty() || isWhole ? Long.MAX_VALUE : parts.get(0).first();
    long lastIndex =
        uses.isEmpty() ? parts.stream().mapToLong(Chain.File::last).max().orElse(0) : 0;
    for (Use use : uses) {
      lastIndex = Math.max(lastIndex, use.log().cutIndex());
      if (Files.exists(use.point())) {
        next = Math.min(next, use.log().firstIndex());
        try {
          chain.checkpoint(use.log().checkpoint());
        } catch (FolderFiles.CorruptException | NoSuchFileException e) {
          problems.add(describe(e));
        }
      }
    }
    List<String> unreadable = new ArrayList<>();
    for (Chain.File part : parts) {
      try {
        FolderFiles.verify(part.path());
      } catch (FolderFiles.CorruptException | NoSuchFileException e) {
        if (part.last() >= next) {
          unreadable.add(describe(e));
        }
        continue;
      }
      addGap(chain, next, Math.min(part.first() - 1, lastIndex), unreadable, problems);
      next = Math.max(next, part.last() + 1);
    }
    addGap(chain, next, lastIndex, unreadable, problems);
    return problems;
  }

  /** Reports entries that no intact part has, and the parts that should have them. */
  private static void addGap(
      Chain chain, long first, long last, List<String> unreadable, List<String> problems) {
    if (first <= last) {
      unreadable.add(0, "%s lacks the entries %s to %s".formatted(chain.name(), first, last));
      problems.add(String.join("; ", unreadable));
      unreadable.clear();
    }
  }

  static String describe(IOException e) {
    return e.getMessage() + (e instanceof NoSuchFileException ? " is missing" : "");
  }

  private static void requestRepair(BackupFolder folder, Chain chain, List<String> problems) {
    try {
      folder.requestRepair(chain);
    } catch (IOException e) {
      problems.add(
          "cannot request the repair of log %s: %s; verify the folder as a user who may write to it"
              .formatted(chain.logId(), e));
    }
  }
}
