package io.raftlog.internal.backup.restore;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FolderFiles;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.backup.restore.FolderPoints.Period;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The result of checking every file of a backup folder. An incomplete file that a killed run has
 * left is no problem, because nothing refers to it.
 *
 * @param periods sorted by log, and then by age
 * @param omissions what a restore of the newest intact point would lack
 */
public record FolderCheck(List<Period> periods, List<String> problems, List<String> omissions) {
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
    long oldest = Long.MAX_VALUE;
    for (BackupFolder.Hour hour : folder.hours()) {
      progress.accept("checking " + hour.path());
      for (Point.File file : hour.points()) {
        try {
          Point point = Point.read(file);
          oldest = Math.min(oldest, file.sequence());
          Period.add(point, periods);
          for (Point.Log log : point.logs()) {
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
    TreeSet<String> chains = new TreeSet<>(uses.keySet());
    for (Chain chain : folder.chains()) {
      if (chain.sequence() < oldest) {
        chains.add(chain.name()); // Its records are kept longer than its points.
      }
    }
    for (String name : chains) {
      progress.accept("checking " + name);
      Chain chain = folder.chain(name);
      Collection<Use> used = uses.getOrDefault(name, Map.of()).values();
      // Check twice, because a run may have merged or pruned the listed files.
      List<String> found = check(chain, used).isEmpty() ? List.of() : check(chain, used);
      found.forEach(problem -> problems.add("log %s: %s".formatted(chain.logId(), problem)));
      if (!found.isEmpty()) {
        requestRepair(folder, chain, problems);
      }
    }
    return new FolderCheck(
        periods.values().stream().sorted(Comparator.comparing(Period::log)).toList(),
        problems,
        omissions);
  }

  private static List<String> check(Chain chain, Collection<Use> uses) throws IOException {
    List<String> problems = new ArrayList<>();
    List<Chain.File> parts = chain.parts();
    long next = parts.isEmpty() ? Long.MAX_VALUE : parts.get(0).first();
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

  private static String describe(IOException e) {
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
