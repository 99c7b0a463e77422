package io.raftlog.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsTest {
  @Test
  void shouldReadTheFilesOfTheExample() throws IOException {
    assertThat(Settings.read(Path.of("local.properties")).member("n2").http()).hasPort(8082);
    assertThat(Settings.read(Path.of("local.properties")).member("n2").admin()).endsWith(":7502");
    Settings compose = Settings.read(Path.of("compose.properties"));
    assertThat(compose.members()).hasSize(3);
    for (String id : compose.members().keySet()) {
      assertThat(compose.member(id).raft()).startsWith(id + ":");
      assertThat(Path.of("compose.yaml")).content().contains("command: [" + id + "]");
    }
    assertThatThrownBy(() -> compose.member("n4")).hasMessage("node n4 is not among [n1, n2, n3]");
  }

  @Test
  void shouldAcceptAByteOrderMarkAndRejectOtherEncodings(@TempDir Path directory)
      throws IOException {
    String text = "a.raft = a:1\r\na.http = a:2\r\n# é";
    Path file = directory.resolve("file");

    assertThat(Settings.read(Files.writeString(file, "\uFEFF" + text)).members())
        .containsOnlyKeys("a");
    for (Charset other : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16)) {
      assertThatThrownBy(() -> Settings.read(Files.writeString(file, text, other)))
          .hasMessageContaining("save it as UTF-8");
    }
  }

  @Test
  void shouldNameABadSetting(@TempDir Path directory) {
    Map.ofEntries(
            Map.entry("", "no node"),
            Map.entry("a.raft = a:1", "a.http must be host:port"),
            Map.entry("a.raft = a:1\na.http = a:65536", "a.http must be host:port"),
            Map.entry("date = x", "unknown settings: [date]"),
            Map.entry("keySeconds = 0", "keySeconds must be"))
        .forEach(
            (text, fault) ->
                assertThatThrownBy(
                        () -> Settings.read(Files.writeString(directory.resolve("file"), text)))
                    .hasMessageContaining(fault));
  }
}
