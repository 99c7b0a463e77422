package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientRights.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file with the rules of access, as people write and save it. */
class AccessFileTest {
  private static final String TOKEN = "9f2c41d07be84a6e";
  private static final String RULES =
      "principal billing\ntoken " + TOKEN + "\nallow read,append orders billing-*\n";
  private static final ClientRights BILLING =
      ClientRights.of("billing")
          .allow(Action.READ, "orders")
          .allow(Action.APPEND, "orders", "billing-*");

  @TempDir Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("access"), text);
  }

  @Test
  void shouldReadAFileWithAByteOrderMarkCarriageReturnsTabsAndComments() throws IOException {
    String saved =
        "\uFEFF# rules\r\n\r\n"
            + RULES.replace(" ", " \t").replace("\n", " # why\r\n  ").replace("allow", "Allow");

    ClientAccess access = ClientAccess.ofFile(file(saved));

    assertThat(access.authenticate(TOKEN)).contains(BILLING);
    assertThat(access.authenticate("")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          token short | at least 16 characters
          token 9f2c41d07be84a6e | given twice
          token=0123456789abcdef | expected
          allow write orders x | the actions are
          allow append orders | needs a pattern of names
          allow read orders billing-* | takes no names
          allow append orders *-billing | a pattern is one name
          max-producers 1,000 | plain digits
          principal billing | named twice
          """)
  void shouldNameTheLineOfAMistakeButNoToken(String line, String message) throws IOException {
    Path file = file(RULES + line);

    assertThatThrownBy(() -> ClientAccess.ofFile(file))
        .hasMessageContainingAll("line 4", message)
        .hasMessageNotContainingAny(TOKEN, "0123456789abcdef");
  }

  @Test
  void shouldTakeAChangeButNoMistake() throws IOException {
    ClientAccess access = ClientAccess.ofFile(file(RULES));

    file("principal billing\nnonsense");
    assertThat(access.authenticate(TOKEN)).contains(BILLING);

    file("principal billing");
    await().atMost(TestCluster.SOON).until(() -> access.authenticate(TOKEN).isEmpty());
  }
}
