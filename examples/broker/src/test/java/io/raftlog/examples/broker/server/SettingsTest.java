package io.raftlog.examples.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsTest {
  @TempDir Path folder;

  private Settings load(String text, Map<String, String> environment) throws IOException {
    return Settings.load(Files.writeString(folder.resolve(".env"), text), environment);
  }

  @Test
  void shouldPreferEnvironmentToFileAndFileToDefault() throws IOException {
    Settings settings =
        load(
            "\uFEFFexport BROKER_NODE = n2 # mine\r\n# a comment\r\nBROKER_DATA=\"C:\\my #1\"\r\n"
                + "BROKER_HTTP_PORT=1\r\nBROKER_URLS= # none\r\nOTHER=x",
            Map.of("BROKER_HTTP_PORT", "2"));

    assertThat(settings.text("BROKER_NODE")).isEqualTo("n2");
    assertThat(settings.text("BROKER_DATA")).isEqualTo("C:\\my #1");
    assertThat(settings.port).isEqualTo(2);
    assertThat(settings.maxSubscribers).isEqualTo(1_000);
  }

  @Test
  void shouldTreatLocalhostAndTheLoopbackAddressAsTheSameOrigin() {
    String urls = "a=http://localhost:1,b=http://127.0.0.1:2,c=http://localhost.example";

    assertThat(new Settings(Map.of("BROKER_URLS", urls)).origins)
        .containsExactlyInAnyOrder(
            "http://localhost:1",
            "http://127.0.0.1:1",
            "http://localhost:2",
            "http://127.0.0.1:2",
            "http://localhost.example");
  }

  @Test
  void shouldNameTheWrongSetting() {
    for (String line :
        List.of(
            "BROKER_HTTP_PORT=65536",
            "BROKER_URLS=n1",
            "BROKER_ORIGINS=*",
            "BROKER_PUSH_ALLOW=*",
            "BROKER_NODE='n1",
            "BROKER_NOD=n1")) {
      assertThatThrownBy(() -> load(line, Map.of())).hasMessageContaining(line.split("=", 2)[0]);
    }
  }

  @Test
  void shouldDocumentEachDefault() throws IOException {
    String readme = Files.readString(Path.of("README.md"));

    Settings.DEFAULTS.forEach(
        (name, value) ->
            assertThat(readme)
                .contains(
                    "| `" + name + "` | " + (value.isEmpty() ? "none" : "`" + value + "`") + " |"));
  }

  @Test
  void shouldLoadTheSample() throws IOException {
    Path sample = Path.of(".env.example");

    assertThat(Settings.load(sample, Map.of()).urls).hasSize(3);
    assertThat(Files.readString(sample)).contains(Settings.DEFAULTS.keySet());
  }

  @Test
  void shouldRejectAFileThatIsNotUtf8() throws IOException {
    Path file = Files.writeString(folder.resolve(".env"), "BROKER_ID=a", StandardCharsets.UTF_16LE);

    assertThatThrownBy(() -> Settings.load(file, Map.of()))
        .hasMessageContaining("save it as UTF-8");
  }
}
