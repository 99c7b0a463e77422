package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what a folder no longer needs, and merges small parts. It may run beside runs, readers
 * and another member's pruning, and may be killed at any step.
 *
 * <ol>
 *   <li>Delete the points that are older than the period, except the newest of them, and the {@link
 *       ReplacedLogs} of their time.
 *   <li>Delete the parts and checkpoints that no remaining point needs, unless the log's longer
 *       period covers them. A retained record is always needed, so it is never copied again.
 *   <li>Merge the parts of each past day, and then delete them. That also removes the overlapping
 *       parts of killed and concurrent runs.
 * </ol>
 *
 * <p>All ages come from {@link Point#ageMillis}, so neither a wrong clock nor a long stop empties
 * the folder. The files of the folder's earlier owners expire like all others.
 *
 * @param isStopped ends the work early
 */
record Pruning(BackupFolder folder, Point newest, BooleanSupplier isStopped) {
  private static final Logger LOG = LoggerFactory.getLogger(Pruning.class);

  /** Performs steps 1 and 2, with the longest of the given and the announced periods. */
  void prune(BackupOptions own) throws IOException {
    Announcements announcements = new Announcements(folder, newest);
    BackupOptions options = announcements.longest(own);
    announcements.deleteExpired();
    RunMarker.deleteAll(folder);
    List<BackupFolder.Hour> hours = folder.hours();
    FolderAges ages = new FolderAges(hours, newest);
    List<BackupFolder.Hour> expired = new ArrayList<>();
    Point oldest = null;
    for (BackupFolder.Hour hour : hours) {
      Point last = hour.newestAt(Long.MAX_VALUE).orElse(null);
      if (last != null && newest.ageMillis() - ages.ageMillis(last) < options.keep().toMillis()) {
        break;
      }
      expired.add(hour);
      oldest = last == null ? oldest : last;
    }
    if (oldest == null) {
      return;
    }
    for (BackupFolder.Hour hour : expired) {
      hour.deleteBefore(oldest.file().sequence());
      deleteIfEmpty(hour.path());
    }
    ReplacedLogs.deleteBefore(folder, oldest.file());
    for (Chain chain : folder.chains()) {
      if (chain.sequence() < oldest.file().sequence() && !isStopped.getAsBoolean()) {
        prune(chain, oldest, ages, options.keepRecords().get(chain.logId()));
      }
    }
  }

  /** A chain that the oldest point lacks has ended, since a chain's points are consecutive. */
  private void prune(Chain chain, Point oldest, FolderAges ages, @Nullable Duration keepRecords)
      throws IOException {
    Point.Log log = find(chain, oldest);
    if (log == null && find(chain, newest) != null) {
      return; // The oldest point comes from a concurrent run, which no later point follows.
    }
    for (Chain.File part : chain.parts()) {
      boolean isKept =
          keepRecords != null && newest.day() - ages.day(chain, part) <= keepRecords.toDays() + 1;
      if (!isKept && (log == null || part.last() < log.firstIndex())) {
        Files.deleteIfExists(part.path());
      }
    }
    for (Chain.File checkpoint : chain.checkpoints()) {
      if (log == null || checkpoint.first() < chain.file(log.checkpoint()).first()) {
        Files.deleteIfExists(checkpoint.path());
      }
    }
    if (log == null) {
      deleteIfEmpty(chain.path());
    }
  }

  private static Point.@Nullable Log find(Chain chain, Point point) {
    return point.log(chain.logId()).filter(log -> log.chain().equals(chain.name())).orElse(null);
  }

  /** Lists first, because an object store may delete a directory with all its files. */
  private static void deleteIfEmpty(Path directory) throws IOException {
    if (FolderFiles.list(directory, Pattern.compile(".+")).isEmpty()) {
      Files.deleteIfExists(directory);
    }
  }

  /** Performs step 3. */
  void merge() throws IOException {
    for (Chain chain : folder.chains()) {
      List<Chain.File> parts = chain.parts();
      if (parts.stream().map(Chain.File::day).distinct().count() < parts.size()) {
        // Leave out the incomplete parts of killed runs, which no repair can replace.
        parts =
            newest.log(chain).isPresent() ? chain.partsOfLiveChain() : chain.partsOfEndedChain();
      }
      parts = parts.stream().filter(part -> part.day() < newest.day()).toList();
      for (int from = 0; from < parts.size() - 1 && !isStopped.getAsBoolean(); ) {
        from += mergeFirst(chain, parts.subList(from, parts.size()));
      }
    }
  }

  /** Merges the first part with the following parts that fit, and returns the number of parts. */
  private int mergeFirst(Chain chain, List<Chain.File> parts) throws IOException {
    Chain.File first = parts.get(0);
    long last = first.last();
    long bytes = 0;
    int count = 1;
    for (; count < parts.size(); count++) {
      Chain.File part = parts.get(count);
      if (part.day() != first.day() || part.first() > last + 1) {
        break;
      }
      bytes += count == 1 ? Files.size(first.path()) : 0;
      bytes += part.last() > last ? Files.size(part.path()) : 0;
      if (part.last() > last && bytes > Chain.MAX_PART_BYTES) {
        break;
      }
      last = Math.max(last, part.last());
    }
    if (count > 1) {
      try (Chain.Reader reader = chain.reader()) {
        chain.addPart(first.first(), last, first.day(), reader);
        for (Chain.File part : parts.subList(0, count)) {
          Files.deleteIfExists(part.path());
        }
      } catch (FolderFiles.CorruptException e) {
        LOG.warn("log={} the next backup tries a repair: {}", chain.logId(), e.getMessage());
        Repairs.request(folder, chain);
      }
    }
    return count;
  }
}
