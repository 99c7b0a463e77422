package io.raftlog.internal.backup.folder;

import io.raftlog.internal.shared.FolderLocations;
import io.raftlog.internal.shared.SuggestedCommand;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the points and chains of a backup folder. Thread-safe, because it keeps no state.
 *
 * <ul>
 *   <li>{@code points/SEQUENCE-HOUR/SEQUENCE-MILLIS-MEMBER} is a {@link Point}. A directory has the
 *       consecutive points of one hour, so that no listing is long.
 *   <li>{@code POINT+MILLIS+MEMBER} is an empty file beside a point. It confirms that nothing had
 *       changed by that time, and replaces the previous confirmation. An idle cluster writes no
 *       more than that, and one point a day.
 *   <li>{@code logs/NAME_FORMATION_SEQUENCE/} is a {@link Chain}: one log's entries and
 *       checkpoints.
 *   <li>{@code repairs/CHAIN} is an empty file that asks the next run to repair a chain.
 *   <li>{@code options/} has the members' {@link Announcements}, {@code running/} the {@link
 *       RunMarker} of a long run, and {@code replaced/} the {@link ReplacedLogs}.
 * </ul>
 *
 * <p>Files never change, and a point is written after all that it refers to. Files are only
 * created, listed, read and deleted, because object stores cannot rename, append or lock. A killed
 * run may therefore leave an incomplete file, which {@link FolderFiles} detects by its checksum.
 * Files with other names, such as those that macOS and Windows leave, are ignored.
 */
public final class BackupFolder {
  private static final Logger LOG = LoggerFactory.getLogger(BackupFolder.class);

  static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** Matches a node id, but not the suffix that a file manager adds to a copy. */
  static final String MEMBER = "[A-Za-z0-9._-]+";

  private static final Pattern HOUR = Pattern.compile("(\\d{12})-(\\d+)");
  private static final Pattern POINT =
      Pattern.compile("((\\d{12})-(\\d+)-(%s))(?:\\+(\\d+)\\+(%s))?".formatted(MEMBER, MEMBER));

  /**
   * A directory of points.
   *
   * @param sequence the sequence number of its first point
   * @param startMillis the start of the hour that contains each point's {@code millis}
   */
  public record Hour(Path path, long sequence, long startMillis) {
    /** Lists the points, oldest first. Some may be {@linkplain Point#read incomplete}. */
    public List<Point.File> points() throws IOException {
      Map<String, Point.File> files = new TreeMap<>();
      for (Matcher name : FolderFiles.list(path, POINT)) {
        boolean confirms = name.group(5) != null;
        if (!confirms || files.containsKey(name.group(1))) {
          files.put(
              name.group(1),
              new Point.File(
                  path.resolve(name.group(1)),
                  Long.parseLong(name.group(2)),
                  Long.parseLong(name.group(3)),
                  confirms ? Long.parseLong(name.group(5)) : 0,
                  name.group(confirms ? 6 : 4)));
        }
      }
      return List.copyOf(files.values());
    }

    /** Reads the newest intact point whose {@code millis} is at most {@code millis}. */
    public Optional<Point> newestAt(long millis) throws IOException {
      List<Point.File> files = points();
      for (int i = files.size() - 1; i >= 0; i--) {
        try {
          if (files.get(i).millis() <= millis) {
            return Optional.of(Point.read(files.get(i)));
          }
        } catch (FolderFiles.CorruptException | NoSuchFileException e) {
          // The point's run was killed, or is still writing. The previous point is complete.
        }
      }
      return Optional.empty();
    }

    void deleteBefore(long sequence) throws IOException {
      for (Matcher name : FolderFiles.list(path, POINT)) {
        if (Long.parseLong(name.group(2)) < sequence) {
          Files.deleteIfExists(path.resolve(name.group()));
        }
      }
    }
  }

  private final Path root;
  private final Path points;
  private final Path logs;
  private final Path repairs;

  /** Does not access the folder. */
  public BackupFolder(Path root) {
    this.root = root;
    this.points = FolderFiles.directory(root, "points");
    this.logs = FolderFiles.directory(root, "logs");
    this.repairs = FolderFiles.directory(root, "repairs");
  }

  public Path root() {
    return root;
  }

  /** The folder as users name it: an absolute path or a URI. */
  String location() {
    return FolderLocations.format(root);
  }

  /** The command that adds a point to this folder, for messages. */
  public String backupCommand() {
    return SuggestedCommand.of("backup", location());
  }

  /**
   * Lists the directories of points, oldest first. After a clock has been set back, their times are
   * not ascending.
   */
  public List<Hour> hours() throws IOException {
    List<Hour> hours = new ArrayList<>();
    for (Matcher name : FolderFiles.list(points, HOUR)) {
      hours.add(
          new Hour(
              FolderFiles.directory(points, name.group()),
              Long.parseLong(name.group(1)),
              Long.parseLong(name.group(2)) * HOUR_MILLIS));
    }
    return hours;
  }

  /** Reads the newest intact point. */
  public Optional<Point> newest() throws IOException {
    return newestAt(Long.MAX_VALUE);
  }

  /** Reads the newest intact point whose {@code millis} is at most {@code millis}. */
  public Optional<Point> newestAt(long millis) throws IOException {
    List<Hour> hours = hours();
    for (int i = hours.size() - 1; i >= 0; i--) {
      Hour hour = hours.get(i);
      Optional<Point> point =
          hour.startMillis() > millis ? Optional.empty() : hour.newestAt(millis);
      if (point.isPresent()) {
        return point;
      }
    }
    return Optional.empty();
  }

  /** Lists the chains of all logs, including deleted logs. One log's chains are in no order. */
  public List<Chain> chains() throws IOException {
    return FolderFiles.list(logs, Chain.NAME).stream().map(name -> chain(name.group())).toList();
  }

  /** Returns the chain that {@link Point.Log#chain} names. Does not access the folder. */
  public Chain chain(String name) {
    return new Chain(FolderFiles.directory(logs, name), name);
  }

  /**
   * Asks the next run to copy a chain's corrupted or missing files again, as far as the cluster
   * still has their entries.
   *
   * @throws IOException when the folder is not writable
   */
  public void requestRepair(Chain chain) throws IOException {
    FolderFiles.createDirectory(repairs, points);
    touch(repairs.resolve(chain.name()));
  }

  List<String> requestedRepairs() throws IOException {
    return listShared(repairs, Chain.NAME).stream().map(Matcher::group).toList();
  }

  void endRepair(String chain) throws IOException {
    Files.deleteIfExists(repairs.resolve(chain));
  }

  Path replaced() {
    return FolderFiles.directory(root, "replaced");
  }

  /**
   * Creates the directories to which the command line writes, so that they belong to the service's
   * user even if the command runs as root.
   */
  void createSharedDirectories() throws IOException {
    for (Path directory : List.of(repairs, replaced())) {
      FolderFiles.createDirectory(directory);
      try {
        FolderFiles.list(directory, Chain.NAME);
      } catch (AccessDeniedException e) {
        LOG.warn(
            "the backup ignores {}, which belongs to another user; give it to the service's user",
            directory);
      }
    }
  }

  /** Lists a shared directory, or nothing if another user has created it and owns it. */
  static List<Matcher> listShared(Path directory, Pattern names) throws IOException {
    try {
      return FolderFiles.list(directory, names);
    } catch (AccessDeniedException e) {
      return List.of();
    }
  }

  /** Chooses the path of the point after {@code previous}, and creates its directory. */
  Point.File newPoint(Point.@Nullable File previous, long sequence, long millis, String member)
      throws IOException {
    long hour = millis / HOUR_MILLIS;
    String name = String.format(Locale.ROOT, "%012d-%d-%s", sequence, millis, member);
    if (previous != null && previous.millis() / HOUR_MILLIS == hour) {
      return new Point.File(previous.path().resolveSibling(name), sequence, millis, 0, member);
    }
    Path directory =
        FolderFiles.directory(points, String.format(Locale.ROOT, "%012d-%d", sequence, hour));
    FolderFiles.createDirectory(directory);
    return new Point.File(directory.resolve(name), sequence, millis, 0, member);
  }

  /** Records that a run has found nothing to add to a point. */
  Point.File confirm(Point.File point, long millis, String member) throws IOException {
    Point.File confirmed =
        new Point.File(point.path(), point.sequence(), point.millis(), millis, member);
    touch(confirmation(confirmed));
    if (!confirmed.equals(point)) {
      Files.deleteIfExists(confirmation(point));
    }
    return confirmed;
  }

  private static Path confirmation(Point.File file) {
    return file.path()
        .resolveSibling(file.name() + "+" + file.confirmedMillis() + "+" + file.member());
  }

  static void touch(Path file) throws IOException {
    if (!Files.exists(file)) {
      Files.write(file, new byte[0]);
    }
  }
}
