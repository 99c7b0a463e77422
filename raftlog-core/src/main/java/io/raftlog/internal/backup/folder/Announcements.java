package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import io.raftlog.internal.format.entry.Fields;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The options that the members have recently announced in a backup folder. Pruning applies the
 * longest periods, so that one member with a wrong configuration deletes nothing. Immutable.
 *
 * <p>Each member writes {@code options/DAY-RANDOM-MEMBER} once a day, and when its options change.
 * DAY is the day of {@link Point#ageMillis}. The file has, as {@link Fields}, the interval and the
 * period of the points in milliseconds, and a list of log names with the periods of their records.
 */
final class Announcements {
  /** For how many days after its own day an announcement counts. */
  private static final long DAYS = 7;

  private static final Pattern NAME =
      Pattern.compile("(\\d{1,9})-[0-9a-f]{16}-(" + BackupFolder.MEMBER + ")");

  private record Announcement(long day, String member, BackupOptions options) {}

  private final Path directory;
  private final long today;
  private final List<Announcement> recent = new ArrayList<>();
  private final List<Path> expired = new ArrayList<>();

  /** Reads the announcements that count on the day of the newest point. */
  Announcements(BackupFolder folder, Point newest) throws IOException {
    directory = FolderFiles.directory(folder.root(), "options");
    today = newest.day();
    for (Matcher name : FolderFiles.list(directory, NAME)) {
      Path file = directory.resolve(name.group());
      long day = Long.parseLong(name.group(1));
      // A day far ahead is left if an older release has restarted the folder's age.
      if (Math.abs(today - day) > DAYS) {
        expired.add(file);
        continue;
      }
      try (DataInputStream in = FolderFiles.open(file)) {
        recent.add(new Announcement(day, name.group(2), read(in)));
      } catch (FolderFiles.CorruptException | NoSuchFileException e) {
        // The member is still writing the file, or was killed and will announce again.
      }
    }
  }

  private static BackupOptions read(DataInputStream in) throws IOException {
    BackupOptions options =
        BackupOptions.DEFAULT
            .withInterval(Duration.ofMillis(in.readLong()))
            .withKeep(Duration.ofMillis(in.readLong()));
    for (int count = in.readInt(); count > 0; count--) {
      options = options.withKeepRecords(in.readUTF(), Duration.ofMillis(in.readLong()));
    }
    return options;
  }

  private static byte[] encode(BackupOptions options) {
    return Fields.encode(
        out -> {
          out.writeLong(options.interval().toMillis());
          out.writeLong(options.keep().toMillis());
          Fields.writeList(
              new TreeMap<>(options.keepRecords()).entrySet(),
              (period, to) -> {
                to.writeUTF(period.getKey());
                to.writeLong(period.getValue().toMillis());
              },
              out);
        });
  }

  /** Announces a member's options, unless it has already announced the same options today. */
  void announce(String member, BackupOptions options) throws IOException {
    byte[] bytes = encode(options);
    for (Announcement other : recent) {
      if (other.day() == today
          && other.member().equals(member)
          && Arrays.equals(encode(other.options()), bytes)) {
        return;
      }
    }
    long random = ThreadLocalRandom.current().nextLong();
    FolderFiles.createDirectory(directory);
    FolderFiles.write(
        directory.resolve(String.format(Locale.ROOT, "%d-%016x-%s", today, random, member)),
        out -> out.write(bytes));
  }

  /** Returns a member's options, with each period raised to the longest announced period. */
  BackupOptions longest(BackupOptions own) {
    BackupOptions longest = own;
    for (Announcement announcement : recent) {
      BackupOptions other = announcement.options();
      if (other.keep().compareTo(longest.keep()) > 0) {
        longest = longest.withKeep(other.keep());
      }
      for (Map.Entry<String, Duration> period : other.keepRecords().entrySet()) {
        Duration known = longest.keepRecords().getOrDefault(period.getKey(), Duration.ZERO);
        if (period.getValue().compareTo(known) > 0) {
          longest = longest.withKeepRecords(period.getKey(), period.getValue());
        }
      }
    }
    return longest;
  }

  /** Returns the interval that a member has announced last. */
  Optional<Duration> interval(String member) {
    return recent.stream()
        .filter(announcement -> announcement.member().equals(member))
        .max(
            Comparator.comparingLong(Announcement::day)
                .thenComparing(announcement -> announcement.options().interval()))
        .map(announcement -> announcement.options().interval());
  }

  void deleteExpired() throws IOException {
    for (Path file : expired) {
      Files.deleteIfExists(file);
    }
  }
}
