package io.raftlog.internal.backup.folder;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.BackupOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupScheduleTest {
  private final FakeCluster cluster = new FakeCluster();
  private final Map<BackupSchedule, Long> dueNanos = new HashMap<>();
  private Path path;
  private boolean isBusy = true;

  @BeforeEach
  void createFolder(@TempDir Path parent) throws IOException {
    path = Files.createDirectory(parent.resolve("my shop"));
    cluster.log("orders");
  }

  private BackupSchedule member(int rank) {
    return member(rank, BackupOptions.DEFAULT);
  }

  private BackupSchedule member(int rank, BackupOptions options) {
    return new BackupSchedule(
        new BackupSchedule.Settings(path, options), cluster.member("n" + rank), rank);
  }

  private static String failure(BackupSchedule member) {
    assertThat(member.status().isHealthy()).isFalse();
    return member.status().failure().orElseThrow();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private void empty() throws IOException {
    Files.move(path, Files.createTempDirectory(path.getParent(), "old").resolve("shop"));
    Files.createDirectory(path);
  }

  /** Runs the members' rounds as their threads would. */
  private void run(int seconds, BackupSchedule... members) {
    for (int second = 0; second < seconds; second++) {
      cluster.log("orders").last += isBusy ? 1 : 0;
      for (BackupSchedule member : members) {
        if (cluster.nanos >= dueNanos.getOrDefault(member, 0L)) {
          dueNanos.put(member, cluster.nanos + member.round());
        }
      }
      cluster.pass(ofSeconds(1));
    }
  }

  /** Lists each point's writer and second. */
  private List<String> points() throws IOException {
    List<String> points = new ArrayList<>();
    for (BackupFolder.Hour hour : new BackupFolder(path).hours()) {
      for (Point.File file : hour.points()) {
        points.add(file.member() + "@" + (file.millis() - FakeCluster.START_MILLIS) / 1000);
      }
    }
    return points;
  }

  @Test
  void shouldLetOneMemberWriteAndAnotherTakeOver() throws IOException {
    BackupSchedule[] members = {member(0), member(1), member(2)};
    run(61, members);

    for (int second = 0; second < 100; second++) {
      run(1, members[1], members[2]);
      assertThat(members[2].status().isHealthy()).isTrue();
    }
    run(30, member(0), members[1], members[2]);

    assertThat(points()).containsExactly("n0@0", "n0@30", "n0@60", "n1@128", "n1@158", "n1@188");
    assertThat(new BackupFolder(path).chains()).hasSize(1);
  }

  @Test
  void shouldStayHealthyWithoutNewFilesWhileIdle() throws IOException {
    isBusy = false;
    BackupSchedule[] members = {member(0), member(1)};

    run(601, members);

    assertThat(members).allMatch(member -> member.status().isHealthy());
    assertThat(members[0].status().newestPoint().orElseThrow().toEpochMilli())
        .isEqualTo(FakeCluster.START_MILLIS + 600_000);
    // A part, a checkpoint, a point, its confirmation, and each member's announcement.
    assertThat(files()).hasSize(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {-365, 365})
  void shouldKeepTheOrderAndThePaceWhenTheClockJumps(int days) throws IOException {
    BackupSchedule[] members = {member(0), member(1)};
    run(1, members);
    cluster.skewMillis = ofDays(days).toMillis();
    run(30, members);
    cluster.skewMillis = 0;

    run(60, members);

    assertThat(points()).hasSize(4).endsWith("n0@60", "n0@90");
    assertThat(members).allMatch(member -> member.status().isHealthy());
  }

  @Test
  void shouldNotBeHealthyBeforeTheFirstPointOrWithAStalePoint() {
    BackupSchedule member = member(0);
    assertThat(member.status().isHealthy()).isFalse();
    run(1, member);
    assertThat(member.status().isHealthy()).isTrue();

    cluster.pass(ofSeconds(150));

    assertThat(member.status().isHealthy()).isFalse();
  }

  @Test
  void shouldWriteNothingWhileTheVolumeIsNotMounted() throws IOException {
    BackupSchedule member = member(0);
    run(1, member);
    Path volume = Files.move(path, path.resolveSibling("volume"));

    run(30, member);
    assertThat(member.status().failure().orElseThrow()).contains("does not exist");
    Files.createDirectory(path);
    run(30, member);

    assertThat(member.status().failure().orElseThrow()).contains("have disappeared");
    assertThat(member.status().isHealthy()).isFalse();
    assertThat(path).isEmptyDirectory();
    Files.delete(path);
    Files.move(volume, path);
    run(30, member);
    assertThat(member.status().isHealthy()).isTrue();
  }

  @Test
  void shouldStayUnhealthyWhileItCannotWrite() throws IOException {
    BackupSchedule member = member(0);
    run(1, member);
    Path chain = new BackupFolder(path).chains().get(0).path();
    Files.move(chain, path.resolve("aside"));
    Files.createFile(chain);
    run(30, member);

    for (int second = 0; second < 90; second++) {
      assertThat(member.status().isHealthy()).isFalse();
      run(1, member);
    }
    assertThat(points()).containsExactly("n0@0");
  }

  @Test
  void shouldNotWriteBesideALiveClusterOfTheSameName() throws IOException {
    BackupSchedule member = member(0);
    FakeCluster other = new FakeCluster();
    BackupSchedule stranger =
        new BackupSchedule(
            new BackupSchedule.Settings(path, BackupOptions.DEFAULT), other.member("n0"), 0);

    for (int round = 0; round < 6; round++) {
      run(30, member);
      other.nanos = cluster.nanos;
      stranger.round();
    }

    assertThat(points()).hasSize(6);
    assertThat(stranger.status().isHealthy()).isFalse();
    assertThat(stranger.status().failure().orElseThrow()).contains("another cluster");
  }

  @Test
  void shouldLeaveTheFolderOfALostClusterAloneUntilItIsTakenOver() throws IOException {
    run(31, member(0));
    List<Path> before = files();
    cluster.restore();
    BackupSchedule[] members = {member(0), member(1)};

    run(600, members);
    members[0].prune();
    assertThatIOException()
        .isThrownBy(() -> members[0].addOnRequest(false))
        .withMessageContaining("--take-over");
    assertThat(failure(members[1])).contains("`raftlog backup '" + path + "' --take-over`");
    assertThat(files()).isEqualTo(before);

    members[1].addOnRequest(true);
    run(31, members);
    assertThat(members).allMatch(member -> member.status().isHealthy());
    assertThat(points()).containsExactly("n0@0", "n0@30", "n1@631", "n1@661");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRejectATakeOverByAClusterThatStartedEmpty(boolean isReady) throws IOException {
    run(1, member(0));
    List<Path> before = files();
    cluster.replace();
    BackupSchedule member = member(0);
    run(isReady ? 1 : 100, member);
    cluster.isReady = isReady;

    assertThatIOException()
        .isThrownBy(() -> member.addOnRequest(true))
        .withMessageContaining("was not restored");
    assertThat(failure(member)).contains("raftlog restore").doesNotContain("take-over");
    assertThat(files()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldTakeTheFolderBackFromARehearsal(boolean remembersFolder) throws IOException {
    run(1, member(0));
    FakeCluster rehearsal = new FakeCluster();
    rehearsal.log("orders");
    rehearsal.restore();
    rehearsal.pass(ofSeconds(100));
    new FolderWriter(path, rehearsal.member("n0")).addOnRequest(true);
    if (remembersFolder) {
      cluster.logs.clear();
    } else {
      cluster.forgetFolders();
    }
    BackupSchedule member = member(0);
    run(200, member);
    assertThat(failure(member)).contains("--take-over");

    member.addOnRequest(true);

    assertThat(member.status().isHealthy()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRejectARequestToAMemberWithoutData(boolean takeOver) {
    run(1, member(0));
    cluster.replace();
    cluster.hasData = false;

    assertThatIOException()
        .isThrownBy(() -> member(0).addOnRequest(takeOver))
        .withMessageContaining("has no data");
  }

  @Test
  void shouldRejectATakeOverForTwoOfTheOwnersIntervals() throws IOException {
    run(1, member(0, BackupOptions.DEFAULT.withInterval(ofSeconds(100))));
    cluster.restore();
    BackupSchedule hasty = member(0, BackupOptions.DEFAULT.withInterval(ofSeconds(1)));
    cluster.pass(ofSeconds(198));

    assertThatIOException()
        .isThrownBy(() -> hasty.addOnRequest(true))
        .withMessageContaining("wrote to it 199 s ago");
    cluster.pass(ofSeconds(1));
    hasty.addOnRequest(true);

    assertThat(hasty.status().isHealthy()).isTrue();
  }

  @Test
  void shouldTakeOverFromAnOwnerWhoseClockWasAhead() throws IOException {
    cluster.skewMillis = ofDays(365).toMillis();
    run(1, member(0));
    cluster.skewMillis = 0;
    cluster.restore();
    BackupSchedule member = member(0);
    run(60, member);

    member.addOnRequest(true);

    assertThat(member.status().isHealthy()).isTrue();
  }

  @Test
  void shouldKeepTheFolderWhenTheOnlyLogIsRestored() throws IOException {
    cluster.catalog = "";
    run(1, member(0));
    cluster.log("orders").formation = UUID.randomUUID().toString();
    BackupSchedule restarted = member(0);

    run(30, restarted);

    assertThat(points()).containsExactly("n0@0", "n0@30");
  }

  @Test
  void shouldNotBeginARememberedFolderAgainAfterARestart() throws IOException {
    run(1, member(0));
    empty();
    BackupSchedule restarted = member(0);

    run(300, restarted);
    assertThat(failure(restarted)).contains("have disappeared", "`raftlog backup '" + path + "'`");
    assertThat(path).isEmptyDirectory();

    restarted.addOnRequest(false);
    assertThat(restarted.status().isHealthy()).isTrue();
  }

  @Test
  void shouldLeaveAnEmptyFolderToTheFirstVoter() throws IOException {
    BackupSchedule member = member(1);

    run(300, member);
    assertThat(failure(member))
        .contains("member n0 writes the first", "`raftlog backup '" + path + "'`");
    assertThat(path).isEmptyDirectory();

    member.addOnRequest(false);
    run(31, member);
    assertThat(points()).containsExactly("n1@300", "n1@330");
  }

  /** Adds a log of 100 entries, and lets the other member look while each entry is read. */
  private void copySlowly(BackupSchedule writer, Duration perEntry, Runnable meanwhile) {
    cluster.log("large").last = 100;
    cluster.pass(ofSeconds(30));
    cluster.onRead =
        () -> {
          Runnable same = cluster.onRead;
          cluster.onRead = () -> {};
          cluster.pass(perEntry);
          meanwhile.run();
          cluster.onRead = same;
        };
    writer.round();
  }

  @Test
  void shouldLetNoOtherMemberCopyTheSameEntriesDuringALongRun() throws IOException {
    BackupSchedule[] members = {member(0), member(1)};
    run(3, members);
    List<Boolean> health = new ArrayList<>();

    copySlowly(
        members[0],
        ofSeconds(5),
        () -> {
          members[1].round();
          health.add(members[1].status().isHealthy());
        });

    assertThat(points()).containsExactly("n0@0", "n0@33");
    assertThat(health).as("a marker is no restore point").startsWith(true).endsWith(false);
    assertThat(path.resolve("running")).isEmptyDirectory();
  }

  @Test
  void shouldStepInWhenAMarkerIsNoLongerRenewed() throws IOException {
    BackupSchedule other = member(1);
    run(40, member(0), other);
    RunMarker killed = new RunMarker(new BackupFolder(path), cluster.member("n0"), ofSeconds(30));
    run(20, other);
    killed.renew();

    run(70, other);

    assertThat(points()).containsExactly("n0@0", "n0@30", "n1@128");
  }

  @Test
  void shouldBeUnhealthyUntilMissingFilesAreCopiedAgain() throws IOException {
    BackupSchedule writer = member(0);
    run(31, writer);
    BackupFolder folder = new BackupFolder(path);
    Files.delete(folder.chains().get(0).parts().get(0).path());
    BackupSchedule started = member(1);

    run(29, writer, started);
    assertThat(failure(started)).contains("lacks files of the logs [orders]");
    run(32, writer, started);

    assertThat(started.status().isHealthy()).isTrue();
    FakeCluster.assertRestorable(folder, folder.newest().orElseThrow());
  }

  @Test
  void shouldFindAMissingPartAfter120Intervals() throws IOException {
    BackupSchedule member = member(0, BackupOptions.DEFAULT.withInterval(ofSeconds(1)));
    run(2, member);
    isBusy = false;
    BackupFolder folder = new BackupFolder(path);
    Files.delete(folder.chains().get(0).parts().get(0).path());
    cluster.pass(ofSeconds(117));
    run(1, member);
    assertThat(member.status().isHealthy()).isTrue();

    // The look finds the gap, and the same round's backup fills it.
    run(1, member);

    FakeCluster.assertRestorable(folder, folder.newest().orElseThrow());
  }

  @Test
  void shouldFindAMissingCheckpointOnTheNextDayAndRepairItWithoutARequest() throws IOException {
    // 120 of these intervals are longer than a day.
    BackupSchedule member = member(0, BackupOptions.DEFAULT.withInterval(Duration.ofHours(1)));
    run(1, member);
    BackupFolder folder = new BackupFolder(path);
    Files.delete(folder.chains().get(0).checkpoints().get(0).path());
    cluster.pass(ofDays(1));

    run(1, member);
    assertThat(failure(member)).contains("lacks files");
    folder.endRepair(folder.requestedRepairs().get(0));
    cluster.pass(Duration.ofHours(1));
    run(1, member);

    assertThat(member.status().isHealthy()).isTrue();
    FakeCluster.assertRestorable(folder, folder.newest().orElseThrow());
  }

  @Test
  void shouldReportTheLongestAnnouncedPeriodsAndAnnounceOnceADay() throws IOException {
    BackupOptions archive = BackupOptions.DEFAULT.withKeepRecords("orders", ofDays(400));
    run(1, member(0, archive));
    run(1, member(0, archive));
    BackupSchedule other = member(1);

    run(1, other);

    assertThat(other.status().options().keepRecords()).isEqualTo(archive.keepRecords());
    assertThat(files()).filteredOn(file -> file.getParent().endsWith("options")).hasSize(2);
  }

  @Test
  void shouldKeepAnEmptyMemberFromBootstrappingUntilTheFolderIsEmptied() throws IOException {
    cluster.name = "our shop";
    run(1, member(0));
    cluster.replace();
    cluster.hasData = false;
    BackupSchedule member = member(0);

    run(20, member);
    assertThat(member.bootstrapObstacle().orElseThrow())
        .contains("`raftlog restore '" + path + "' --dir DIRECTORY --cluster 'our shop' --id n0`");
    assertThat(failure(member)).contains("has no data");
    empty();
    Files.delete(path);
    run(40, member);
    assertThat(member.bootstrapObstacle()).as("an unmounted folder keeps its points").isPresent();
    Files.createDirectory(path);
    run(3, member);

    assertThat(member.bootstrapObstacle()).isEmpty();
  }

  @Test
  void shouldDelayABootstrapForTenSecondsAtMostIfTheFolderHangs() {
    BackupSchedule member = member(0);

    cluster.pass(ofSeconds(9));
    assertThat(member.bootstrapObstacle()).isPresent();
    cluster.pass(ofSeconds(1));

    assertThat(member.bootstrapObstacle()).isEmpty();
  }

  @Test
  void shouldRejectOptionsOutOfRange() {
    BackupOptions options = BackupOptions.DEFAULT;
    assertThatIllegalArgumentException().isThrownBy(() -> options.withInterval(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> options.withInterval(ofDays(1)));
    assertThatIllegalArgumentException().isThrownBy(() -> options.withKeep(ofSeconds(35)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> options.withKeepRecords("a/b", ofDays(9)));
  }
}
