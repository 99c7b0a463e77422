package io.raftlog.internal.backup.folder;

import static io.raftlog.internal.backup.folder.FakeCluster.assertRestorable;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.BackupOptions;
import io.raftlog.BackupRun;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.spi.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs, repairs and pruning over days of virtual time. */
class FolderUpkeepTest {
  private static final BackupOptions THREE_DAYS = BackupOptions.DEFAULT.withKeep(ofDays(3));

  private final FakeCluster cluster = new FakeCluster();
  private final RunningBackup.Member member = cluster.member("n1");
  private final FakeCluster.Log ledger = cluster.log("ledger");
  private BackupFolder folder;
  private BackupOptions options = THREE_DAYS;

  @BeforeEach
  void createFolder(@TempDir Path path) {
    folder = new BackupFolder(path);
  }

  private BackupRun run() throws IOException {
    return FakeCluster.add(folder, member, new Ownership(folder, member).newest()).summary();
  }

  private Point newest() throws IOException {
    return folder.newest().orElseThrow();
  }

  /** Appends an entry to each log, and trims all logs but the ledger up to the folder's cut. */
  private void step(Duration time) throws IOException {
    cluster.pass(time);
    for (FakeCluster.Log log : cluster.logs.values()) {
      log.base = log.equals(ledger) ? 0 : log.last;
      log.last++;
    }
    run();
  }

  private void prune() throws IOException {
    Pruning pruning = new Pruning(folder, newest(), () -> false);
    pruning.prune(options);
    pruning.merge();
  }

  private void runDays(int days) throws IOException {
    for (int i = 0; i < 3 * days; i++) {
      step(ofHours(8));
      prune();
    }
  }

  /** Asserts that every point is restorable, and returns the points. */
  private List<Point> restorablePoints() throws IOException {
    List<Point> points = new ArrayList<>();
    for (BackupFolder.Hour hour : folder.hours()) {
      for (Point.File file : hour.points()) {
        points.add(Point.read(file));
        assertRestorable(folder, Point.read(file));
      }
    }
    return points;
  }

  private Chain chain(String log) throws IOException {
    return folder.chain(newest().log(log).orElseThrow().chain());
  }

  private static void truncate(Path file) throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 20));
  }

  @Test
  void shouldKeepThePeriodAndOnePartForEachPastDay() throws IOException {
    cluster.log("queue");
    run();

    runDays(8);

    List<Point> points = restorablePoints();
    assertThat(newest().file().millis() - points.get(0).file().millis())
        .isEqualTo(ofDays(3).toMillis());
    assertThat(chain("ledger").parts())
        .extracting(Chain.File::day)
        .containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
    assertThat(chain("queue").parts()).extracting(Chain.File::day).containsExactly(5L, 6L, 7L, 8L);
    assertThat(chain("queue").checkpoints()).hasSize(4);
    assertThat(folder.hours()).hasSize(points.size());
  }

  @Test
  void shouldDropADeletedLogAfterItsOwnPeriod() throws IOException {
    options = THREE_DAYS.withKeepRecords("audit", ofDays(6));
    cluster.log("audit");
    cluster.log("tenant");
    run();
    cluster.logs.keySet().retainAll(List.of("ledger"));

    runDays(3);
    assertThat(restorablePoints().get(0).log("tenant")).isPresent();
    runDays(3);
    assertThat(folder.chains()).extracting(Chain::logId).containsExactly("audit", "ledger");
    try (Chain.Reader reader = folder.chains().get(0).reader()) {
      assertThat(reader.read(1).index()).isEqualTo(1);
    }
    runDays(2);

    assertThat(folder.chains()).extracting(Chain::logId).containsExactly("ledger");
  }

  @Test
  void shouldDropTheTrimmedRecordsOfAnIdleLog() throws IOException {
    run();
    ledger.base = ledger.last;

    for (int day = 0; day < 5; day++) {
      cluster.pass(ofDays(1));
      run();
      prune();
    }

    assertThat(chain("ledger").parts()).isEmpty();
    assertThat(restorablePoints()).hasSize(4);
  }

  @Test
  void shouldNotPruneTheHistoryWhenTheClockJumpsAhead() throws IOException {
    run();
    runDays(1);

    cluster.skewMillis = ofDays(365).toMillis();
    step(ofSeconds(30));
    prune();
    cluster.skewMillis = 0;
    step(ofSeconds(30));
    prune();

    assertThat(restorablePoints()).hasSize(6);
    assertThat(newest().file().millis()).isEqualTo(member.nowMillis());
  }

  private void replaceTheCluster() throws IOException {
    cluster.restore();
    cluster.pass(ofHours(1));
    new FolderWriter(folder.root(), member).addOnRequest(true);
  }

  @Test
  void shouldExpireTheFilesOfAnEarlierOwnerAfterTheSamePeriod() throws IOException {
    run();
    runDays(4);
    Point lastOfEarlier = newest();
    replaceTheCluster();

    runDays(2);
    assertThat(restorablePoints()).contains(lastOfEarlier);
    runDays(1);

    assertThat(restorablePoints()).allMatch(point -> point.catalog().equals(cluster.catalog));
    assertThat(folder.chains()).extracting(Chain::formation).containsExactly(ledger.formation);
  }

  @Test
  void shouldExpireAnEarlierOwnersFilesOnTimeIfAnEarlierReleaseRestartedTheAge()
      throws IOException {
    run();
    runDays(20);
    Point lastOfEarlier = newest();
    replaceTheCluster();
    Point first = newest();
    Files.delete(first.file().path());
    new Point(
            first.file(),
            first.clusterId(),
            first.catalog(),
            first.firstSequence(),
            first.previous(),
            first.startMillis(),
            0,
            first.logs(),
            first.omissions())
        .write();

    runDays(2);
    assertThat(restorablePoints())
        .contains(lastOfEarlier)
        .filteredOn(point -> point.firstSequence() == 1)
        .hasSize(4);
    runDays(2);

    assertThat(restorablePoints())
        .hasSize(10)
        .allMatch(point -> point.catalog().equals(cluster.catalog));
    assertThat(folder.chains()).hasSize(1);
  }

  @Test
  void shouldApplyTheLongestPeriodsOfTheLastSevenDays() throws IOException {
    cluster.log("audit");
    run();
    cluster.logs.remove("audit");
    new Announcements(folder, newest()).announce("n2", THREE_DAYS.withKeep(ofDays(5)));
    new Announcements(folder, newest())
        .announce("n3", THREE_DAYS.withKeepRecords("audit", ofDays(3650)));

    runDays(7);
    assertThat(restorablePoints()).hasSize(5 * 3 + 1);
    assertThat(folder.chains()).extracting(Chain::logId).contains("audit");
    runDays(1);

    assertThat(restorablePoints()).hasSize(3 * 3 + 1);
    assertThat(folder.chains()).extracting(Chain::logId).containsExactly("ledger");
    assertThat(folder.root().resolve("options")).isEmptyDirectory();
  }

  private Path saveReplacedLog(NodeStorage storage, String formation, String name)
      throws IOException {
    return new ReplacedLogs(folder, null).save(storage, formation, name, (file, out) -> null);
  }

  @Test
  void shouldExpireAReplacedLogWithThePointsOfItsTime() throws IOException {
    run();
    // The restore ran on a host whose clock was wrong.
    Path saved = saveReplacedLog(FakeCluster.openStorage(), ledger.formation, "ledger-n1-5.backup");
    Path ofEarlierRelease =
        Files.createFile(
            saved.resolveSibling("ledger-n2-%s.backup".formatted(member.nowMillis() + 1)));
    Path foreign = Files.createFile(saved.resolveSibling("notes.txt"));

    runDays(3);
    assertThat(List.of(saved, ofEarlierRelease)).allMatch(Files::exists);
    runDays(1);

    assertThat(List.of(saved, ofEarlierRelease)).noneMatch(Files::exists);
    assertThat(foreign).exists();
  }

  @Test
  void shouldSaveAReplacedLogOnlyInTheFolderOfItsOwnCluster(@TempDir Path elsewhere)
      throws IOException {
    run();
    String name = elsewhere.resolve("ledger-n1-5.backup").toString();

    assertThat(saveReplacedLog(FakeCluster.openStorage(), "another formation", name))
        .hasParentRaw(elsewhere)
        .exists();
    assertThat(folder.replaced()).doesNotExist();
  }

  @Test
  void shouldIgnoreTheFilesOfMacOsAndWindows() throws IOException {
    cluster.log("queue");
    run();
    runDays(1);
    try (Stream<Path> all = Files.walk(folder.root())) {
      for (Path path : all.skip(1).toList()) {
        String name = path.getFileName().toString();
        for (String sibling : List.of("._" + name, name + ":Zone.Identifier", "Thumbs.db")) {
          Files.write(path.resolveSibling(sibling), new byte[100]);
        }
      }
    }
    assertThat(restorablePoints()).hasSize(4);

    runDays(5);

    assertThat(restorablePoints()).hasSize(10);
    assertThat(chain("queue").parts()).hasSize(4);
  }

  @Test
  void shouldRejectTheFolderOfAnotherCluster() throws IOException {
    run();
    cluster.name = "staging";

    assertThatThrownBy(this::run).hasMessageContaining("belongs to cluster \"shop\"");
  }

  @Test
  void shouldBeginAChainAfterAGapANewFormationOrAnotherTerm() throws IOException {
    run();
    ledger.base = 5;
    ledger.last = 7;
    assertThat(run().gaps()).containsExactly(new BackupRun.Gap("ledger", 1, 5));
    ledger.formation = UUID.randomUUID().toString();
    assertThat(run().gaps()).isEmpty();
    ledger.term = 2;
    run();

    assertThat(folder.chains()).hasSize(4);
    assertThat(restorablePoints()).hasSize(4);
  }

  @Test
  void shouldContinueAfterAKilledRunAndLaterDeleteItsPart() throws IOException {
    run();
    step(ofSeconds(30));
    Path killed = chain("ledger").parts().get(1).path();
    truncate(killed);
    truncate(newest().file().path());

    runDays(1);

    assertRestorable(folder, newest());
    assertThat(killed).doesNotExist();
    assertThat(folder.chains()).hasSize(1);
  }

  @Test
  void shouldTolerateTwoWriters() throws IOException {
    run();
    Optional<Point> seenByBoth = folder.newest();
    step(ofSeconds(30));
    ledger.last++;
    FakeCluster.add(folder, cluster.member("n0"), seenByBoth);

    runDays(1);

    assertThat(restorablePoints()).hasSize(6);
    assertThat(chain("ledger").parts()).hasSize(2);
  }

  @Test
  void shouldCopyCorruptedAndMissingFilesAgain() throws IOException {
    run();
    for (int i = 0; i < 3; i++) {
      step(ofSeconds(30));
    }
    List<Chain.File> parts = chain("ledger").parts();
    truncate(parts.get(1).path());
    Files.delete(parts.get(3).path());
    assertThatThrownBy(this::restorablePoints).hasMessageContaining(parts.get(1).name());

    folder.requestRepair(chain("ledger"));
    run();

    assertThat(restorablePoints()).hasSize(5);
    assertThat(parts.get(1).path()).doesNotExist();
    assertThat(folder.requestedRepairs()).isEmpty();
  }

  @Test
  void shouldCopyMissingFilesAgainInARunOnRequest() throws IOException {
    run();
    step(ofSeconds(30));
    Files.delete(chain("ledger").parts().get(0).path());

    new FolderWriter(folder.root(), member).addOnRequest(false);

    assertRestorable(folder, newest());
  }

  @Test
  void shouldBeginAChainIfTheWriterHasOlderEntriesThanAnIncompleteChain() throws IOException {
    ledger.base = 3;
    ledger.last = 5;
    run();
    Files.delete(chain("ledger").checkpoints().get(0).path());
    ledger.base = 1;

    new FolderWriter(folder.root(), member).addOnRequest(false);

    assertRestorable(folder, newest());
  }

  @Test
  void shouldRepairAPartThatAMergeFindsCorrupted() throws IOException {
    run();
    step(ofSeconds(30));
    truncate(chain("ledger").parts().get(0).path());

    runDays(2);

    assertThat(restorablePoints()).hasSize(8);
  }

  @Test
  void shouldMergeInAManualRunOnceADay() throws IOException {
    run();
    step(ofSeconds(30));
    cluster.pass(ofDays(1));

    new FolderWriter(folder.root(), member).addOnRequest(false);

    assertThat(chain("ledger").parts()).hasSize(1);
    assertThat(restorablePoints()).hasSize(3);
  }

  @Test
  void shouldCloseItsDirectoriesToOtherUsers() throws IOException {
    run();

    try (Stream<Path> children = Files.list(folder.root())) {
      assertThat(children)
          .hasSize(2)
          .allSatisfy(
              child ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(child)))
                      .isEqualTo("rwx------"));
    }
  }
}
