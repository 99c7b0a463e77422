package io.raftlog.internal.backup.restore;

import static io.raftlog.internal.backup.folder.FakeFolder.LOG;
import static io.raftlog.internal.backup.folder.FakeFolder.minute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FakeFolder;
import io.raftlog.internal.backup.folder.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log begins with entry 1 at minute 0, and each {@code noOp} adds the next entry. */
class RestoreTimeTest {
  @TempDir Path root;
  private FakeFolder log;

  @BeforeEach
  void createFolder() {
    log = new FakeFolder(root);
  }

  private long lastIndexAt(Instant time) throws IOException {
    return RestoreTime.of(root, time).cluster().verify().logs().get(0).contents().lastIndex();
  }

  @Test
  void shouldIgnoreAPointAndAnEntryOfASlowClock() throws IOException {
    log.noOp().point();
    log.at(60).noOp().point();
    log.at(61).setClock(-1_440).noOp().point();
    log.setClock(62).noOp().point();

    assertThat(lastIndexAt(minute(30))).isEqualTo(2);
    assertThatIOException()
        .isThrownBy(() -> lastIndexAt(minute(-100)))
        .withMessageContaining("ambiguous");
  }

  @Test
  void shouldIgnoreASlowLeaderBetweenTwoPoints() throws IOException {
    log.point();
    log.at(1).noOp().at(3).noOp().setClock(-100).noOp().setClock(4).point();

    assertThat(lastIndexAt(minute(2))).isEqualTo(2);
  }

  @Test
  void shouldIgnoreASlowLeaderOfALogThatWasIdle() throws IOException {
    log.point();
    log.at(100).confirm();
    log.at(101).noOp().at(102).setClock(40).noOp().setClock(103).point();

    assertThat(lastIndexAt(minute(50))).isEqualTo(1);
  }

  @Test
  void shouldContinueAfterAFastClock() throws IOException {
    log.noOp().point();
    log.setClock(100_000).noOp().point();
    log.setClock(1).noOp().point();
    log.at(2).noOp().at(4).noOp().point();

    assertThat(lastIndexAt(minute(3))).isEqualTo(5);
  }

  @Test
  void shouldNameBothPointsIfTheClocksPassedTheTimeTwice() throws IOException {
    String first = log.at(30).noOp().point();
    log.at(32).noOp().point();
    log.at(60).point();
    String second = log.setClock(30).noOp().point();
    log.at(32).noOp().point();

    assertThatIOException()
        .isThrownBy(() -> lastIndexAt(minute(31)))
        .withMessageContainingAll("ambiguous", first, second);
  }

  @Test
  void shouldPreferAConfirmedPointToALaterPointOfASlowClock() throws IOException {
    log.noOp().point();
    log.at(600).confirm();
    log.at(601).noOp().setClock(100).point();
    log.setClock(602).point();

    assertThat(lastIndexAt(minute(300))).isEqualTo(2);
  }

  @Test
  void shouldAcceptTheTimesThatTheBackupAndTheStatusPrint() throws IOException {
    log.noOp().point();
    long completeMillis = log.folder.newest().orElseThrow().completeMillis();

    assertThat(lastIndexAt(Instant.ofEpochMilli(completeMillis - 1))).isEqualTo(2);
    assertThat(lastIndexAt(Instant.ofEpochMilli(completeMillis))).isEqualTo(2);
  }

  @Test
  void shouldRestoreAndNameWhatAnIncompleteCopyHas() throws IOException {
    log.point();
    String working = log.at(2).noOp().point();
    log.at(3).noOp().point();
    log.at(4).noOp().point();
    List<Chain.File> parts = log.chain().parts();
    FakeFolder.truncate(parts.get(2));
    Files.delete(parts.get(3).path());

    assertThat(lastIndexAt(minute(1))).isEqualTo(1);
    assertThatIOException()
        .isThrownBy(() -> RestoreTime.ofPoint(root, null).cluster())
        .withMessageEndingWith("--at " + working);
    assertThatIOException()
        .isThrownBy(() -> RestoreTime.of(root, minute(4)).replacement(LOG, false))
        .withMessageEndingWith("--at " + working);
    assertThat(FolderCheck.of(root, text -> {}).problems())
        .last()
        .asString()
        .endsWith("--at " + working);
  }

  @Test
  void shouldRefuseATimeWithoutReadingEveryPoint() throws IOException {
    for (int i = 0; i < 8; i++) {
      log.at(i).point();
    }
    String newest = log.at(9).point();
    Point.File unreadable = log.folder.hours().get(0).points().get(4);
    Files.delete(unreadable.path());
    Files.createDirectory(unreadable.path());

    assertThatIOException()
        .isThrownBy(() -> lastIndexAt(minute(-1)))
        .withMessageContainingAll("the cluster cannot be restored", newest);
    assertThatIOException()
        .isThrownBy(() -> RestoreTime.of(root, minute(20)).replacement(LOG, false))
        .withMessageContainingAll("log orders cannot be restored", newest);
  }
}
