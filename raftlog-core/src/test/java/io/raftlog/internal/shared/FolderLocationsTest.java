package io.raftlog.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class FolderLocationsTest {
  @Test
  void shouldTreatOnlyAUriAsAnotherFileSystem() {
    assertThat(FolderLocations.parse("backups/14:02")).isEqualTo(Path.of("backups/14:02"));
    assertThat(FolderLocations.format(FolderLocations.parse("jrt:///java.base/java")))
        .startsWith("jrt:/java.base/java");
  }

  @Test
  void shouldAcceptFileUris() {
    for (String start : List.of("file:", "file://", "file://localhost")) {
      assertThat(FolderLocations.parse(start + "/off%20site/a b@c/"))
          .isEqualTo(Path.of("/off site/a b@c"));
    }
    assertThat(FolderLocations.parse("file:./backups")).isEqualTo(Path.of("./backups"));
  }

  @Test
  void shouldNotMistakeABucketWithoutAProviderForALocalPath() {
    assertThatThrownBy(() -> FolderLocations.parse("nowhere://backups/shop"))
        .hasMessageContaining("no file system provider supports nowhere://backups/shop");
  }

  @Test
  void shouldRejectCredentialsWithoutShowingThem() {
    assertThatThrownBy(() -> FolderLocations.parse("nowhere://key:se cret@store/backups"))
        .hasMessageContaining("credentials")
        .hasMessageNotContaining("cret");
  }
}
