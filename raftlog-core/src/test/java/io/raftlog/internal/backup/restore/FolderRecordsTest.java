package io.raftlog.internal.backup.restore;

import static io.raftlog.internal.backup.folder.FakeFolder.LOG;
import static io.raftlog.internal.backup.folder.FakeFolder.minute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlog.LogBackup;
import io.raftlog.internal.backup.folder.Chain;
import io.raftlog.internal.backup.folder.FakeFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderRecordsTest {
  private final List<String> texts = new ArrayList<>();

  @TempDir Path root;
  private FakeFolder log;

  @BeforeEach
  void appendTheFirstRecord() throws IOException {
    log = new FakeFolder(root);
    log.at(10).append("one").point();
  }

  private List<String> read(@Nullable String at, @Nullable Instant since, @Nullable Instant until)
      throws IOException {
    texts.clear();
    LogBackup.read(root, LOG, at, since, until, record -> texts.add(record.text()));
    return texts;
  }

  private List<String> readAll() throws IOException {
    return read(null, null, null);
  }

  @Test
  void shouldReadOneHistoryAndNameTheOther() throws IOException {
    String dropped = log.at(20).append("dropped").point();
    String newest = log.at(30).restore(1, 2).append("two").point();

    assertThatIOException()
        .isThrownBy(this::readAll)
        .withMessageContainingAll("--at " + newest, "--at " + dropped);
    assertThat(texts).containsExactly("one", "two");
    assertThat(read(newest, null, null)).containsExactly("one", "two");
    assertThat(read(dropped, minute(0), minute(30))).containsExactly("one", "dropped");
    assertThat(read(null, minute(0), minute(15))).containsExactly("one");
    assertThat(read(null, minute(25), null)).containsExactly("two");
  }

  @Test
  void shouldExtendARestoredLogByItsTrimmedRecords() throws IOException {
    log.at(20).append("two").point();
    log.at(30).restore(2, 3).append("three").point();
    log.at(40).restore(5, 5).append("after an empty restore").point();

    assertThat(readAll()).containsExactly("one", "two", "three", "after an empty restore");
  }

  @Test
  void shouldSelectAnEarlierLogOfTheSameNameWithoutItsPoints() throws IOException {
    log.at(20).restore(0, 0).append("new").point();
    log.prunePoints();

    assertThatIOException().isThrownBy(this::readAll).withMessageEndingWith("--at 000000000001");
    assertThat(texts).containsExactly("new");
    assertThat(read("000000000001", null, null)).containsExactly("one");
  }

  @Test
  void shouldReportAGapOnlyInItsPeriod() throws IOException {
    log.at(20).append("never copied").at(30).append("three").trim(3).point();

    assertThatIOException().isThrownBy(this::readAll).withMessageContaining("from offset 1 to");
    assertThat(texts).containsExactly("one", "three");
    assertThat(read(null, minute(0), minute(10))).isEmpty();
  }

  @Test
  void shouldNameTheNewestWorkingPointOfAnIncompleteCopy() throws IOException {
    String working = log.at(20).append("two").point();
    log.at(30).append("three").point();
    Files.delete(log.chain().parts().get(2).path());

    assertThatIOException()
        .isThrownBy(this::readAll)
        .withMessageEndingWith("the same cluster wrote it: use --at " + working);
    assertThat(read(working, null, null)).containsExactly("one", "two");
    assertThatIOException()
        .isThrownBy(() -> read(working, null, minute(30)))
        .withMessageContaining("records may be missing");
  }

  @Test
  void shouldSuggestARepairFirstAndSayThatAnotherClusterWroteTheWorkingPoint() throws IOException {
    String earlier = log.at(20).append("two").point();
    log.at(30).takeOver().append("three").point();
    Files.delete(log.chain().parts().get(0).path());
    String[] advice = {
      "`raftlog backup " + root + "`",
      "until " + minute(20),
      "another, earlier cluster",
      "--at " + earlier
    };

    assertThatIOException()
        .isThrownBy(() -> RestoreTime.ofPoint(root, null).cluster())
        .satisfies(e -> assertThat(e.getMessage()).containsSubsequence(advice));
    assertThat(String.join("; ", FolderCheck.of(root, text -> {}).problems()))
        .containsSubsequence(advice);
  }

  @Test
  void shouldIgnoreTheRunThatWasKilledBeforeAChainEnded() throws IOException {
    log.at(15).append("two").point();
    Chain ended = log.chain();
    log.at(20).append("never copied").killRun();
    log.restore(1, 3).killRun();
    log.at(30).restore(1, 3).append("three").point();
    assertThat(readAll()).containsExactly("one", "two", "three");

    log.at(40).point();
    log.prunePoints();
    log.merge();

    assertThat(readAll()).containsExactly("one", "two", "three");
    assertThat(FolderCheck.of(root, text -> {}).problems()).isEmpty();
    assertThat(ended.parts()).extracting(Chain.File::last).containsExactly(3L, 4L);
  }

  @Test
  void shouldIgnoreAKilledMergeWhoseFirstSourceWasPruned() throws IOException {
    log.at(20).append("two").point();
    log.at(30).append("three").point();
    Chain ended = log.chain();
    Path first = ended.parts().get(0).path();
    log.killMerge();
    log.at(35).noOp().point();
    log.at(40).restore(3, 5).point();
    log.at(50).point();
    log.prunePoints();
    Files.delete(first);

    assertThat(readAll()).containsExactly("two", "three");
    assertThat(FolderCheck.of(root, text -> {}).problems()).isEmpty();
  }

  @Test
  void shouldReadAKilledMergeOnlyOnce() throws IOException {
    log.at(20).append("two").point();
    Path merged = log.killMerge().path();

    try (Chain.Reader reader = log.chain().reader()) {
      reader.read(1);
      // Another attempt to read the merged part would now fail.
      Files.delete(merged);
      Files.createDirectory(merged);
      for (Chain.File part : log.chain().parts()) {
        assertThat(reader.read(part.last()).index()).isEqualTo(part.last());
      }
    }
  }

  @Test
  void shouldNotSkipTheRecordsBeforeASlowClock() throws IOException {
    log.at(100).append("wanted").point();
    log.at(200).setClock(-1_000).noOp().point();
    log.setClock(200).noOp().point();
    log.at(300).noOp().point();

    assertThat(read(null, minute(90), minute(110))).containsExactly("wanted");
  }

  @Test
  void shouldNotSkipTheRecordsAfterAFastClock() throws IOException {
    log.at(100).noOp().point();
    log.setClock(5_000).noOp().point();
    log.setClock(100).at(300).append("wanted").point();
    log.at(400).noOp().point();

    assertThat(read(null, minute(290), minute(310))).containsExactly("wanted");
  }

  @Test
  void shouldIgnoreTheFilesThatMacOsLeaves() throws IOException {
    Files.write(root.resolve("logs/._" + log.chain().name()), new byte[100]);
    log.at(20).point();
    log.prunePoints();

    assertThat(readAll()).containsExactly("one");
    assertThat(FolderCheck.of(root, text -> {}).problems()).isEmpty();
  }
}
