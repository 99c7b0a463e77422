package io.raftlog.internal.backup.folder;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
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
    path = Files.createDirectory(parent.resolve("shop"));
    cluster.log("orders");
  }

  private BackupSchedule member(int rank) {
    return new BackupSchedule(
        new BackupSchedule.Settings(path, BackupOptions.DEFAULT), cluster.member("n" + rank), rank);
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
    try (Stream<Path> files = Files.walk(path)) {
      // A part, a checkpoint, a point and its confirmation.
      assertThat(files.filter(Files::isRegularFile)).hasSize(4);
    }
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
  void shouldRejectOptionsOutOfRange() {
    BackupOptions options = BackupOptions.DEFAULT;
    assertThatIllegalArgumentException().isThrownBy(() -> options.withInterval(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> options.withInterval(ofDays(1)));
    assertThatIllegalArgumentException().isThrownBy(() -> options.withKeep(ofSeconds(35)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> options.withKeepRecords("a/b", ofDays(9)));
  }
}
