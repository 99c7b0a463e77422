package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientRights.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing and reloading of the ACL file, including common typos and editor artifacts. */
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
          allow append orders billing-* token 0123456789abcdef | invalid name pattern
          allow append orders*token 0123456789abcdef | invalid log pattern
          max-producers 1,000 | plain digits
          principal billing | named twice
          token ${RAFTLOG_UNSET_TOKEN} | ${RAFTLOG_UNSET_TOKEN}: the environment variable is not set
          token "${RAFTLOG_UNSET_TOKEN}" | the environment variable is not set
          token ${TOKEN:-0123456789abcdef} | unresolved placeholder
          token ${billing.client.token} | unresolved placeholder
          token $BILLING_CLIENT_TOKEN | unresolved placeholder
          token "$(BILLING_CLIENT_TOKEN)" | unresolved placeholder
          token %BILLING_CLIENT_TOKEN% | unresolved placeholder
          token {{ .Values.billing.token }} | unresolved placeholder
          token <the-token-of-billing> | unresolved placeholder
          request-ids private | request-ids scoped
          """)
  void shouldReportTheLineOfAnErrorWithoutRevealingTheToken(String line, String message)
      throws IOException {
    Path file = file(RULES + line);

    assertThatThrownBy(() -> ClientAccess.ofFile(file))
        .hasMessageContainingAll("line 4", message)
        .hasMessageNotContainingAny(TOKEN, "0123456789abcdef");
  }

  @ParameterizedTest
  @ValueSource(strings = {"${BILLING_TOKEN}", "\"${BILLING_TOKEN}\""})
  void shouldResolveAPlaceholderAndNeverAdmitItsText(String written) throws IOException {
    ClientAccess access =
        new AccessFile(file(RULES.replace(TOKEN, written)), Map.of("BILLING_TOKEN", TOKEN + "\n"));

    assertThat(access.authenticate(TOKEN)).contains(BILLING);
    assertThat(access.authenticate(written)).isEmpty();
    assertThatThrownBy(() -> ClientAccess.ofToken(written, BILLING))
        .hasMessageContaining("unresolved placeholder");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"X\"", "'X'", "“X”"})
  void shouldAcceptAQuotedTokenWithAndWithoutItsQuotes(String form) throws IOException {
    String written = form.replace("X", TOKEN);

    ClientAccess access = ClientAccess.ofFile(file(RULES.replace(TOKEN, written)));

    assertThat(access.authenticate(TOKEN)).contains(BILLING);
    assertThat(access.authenticate(written)).contains(BILLING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"$2a$10$N9qo8uLOickgx2ZM", "p%4{x}\"<7>$Kq,z'19", "\"0123456789abcd\""})
  void shouldAcceptATokenWithSpecialCharactersLiterally(String token) throws IOException {
    assertThat(ClientAccess.ofFile(file(RULES.replace(TOKEN, token))).authenticate(token))
        .contains(BILLING);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"billing,mails", "billing, mails,", "\"billing\", 'mails'", "bill*,mail*"})
  void shouldReadListsAndKeepTheirLiteralText(String names) throws IOException {
    ClientRights rights = rightsWith("allow read, subscribe orders, refunds " + names);

    for (String log : List.of("orders", "refunds")) {
      assertThat(List.of("billing", "mails", names))
          .allMatch(name -> rights.allows(Action.SUBSCRIBE, log, name));
      assertThat(rights.allows(Action.SUBSCRIBE, log, "audit")).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"eu,mails\"", "eu,*"})
  void shouldNotSplitAQuotedNameOrAPrefixThatEndsWithAComma(String names) throws IOException {
    ClientRights rights = rightsWith("allow subscribe orders " + names);

    assertThat(rights.allows(Action.SUBSCRIBE, "orders", "eu,mails")).isTrue();
    assertThat(rights.allows(Action.SUBSCRIBE, "orders", "mails")).isFalse();
  }

  @Test
  void shouldWarnAboutNamesThatAreSeparatedBySpaces() {
    AccessRules rules =
        new AccessRules(
            "rules",
            RULES + "allow ask orders sum token 0123456789abcdef\nallow ask orders \"a b\", c",
            Map.of());

    assertThat(rules.warnings())
        .singleElement()
        .asString()
        .contains("line 4", "is read as one name")
        .doesNotContain("0123456789abcdef");
  }

  @Test
  void shouldShareRequestIdsOnlyWhenAsked() throws IOException {
    assertThat(rightsWith("request-ids shared"))
        .isEqualTo(BILLING.withScopedRequestIds(false))
        .isNotEqualTo(BILLING);
    assertThat(rightsWith("request-ids scoped")).isEqualTo(BILLING);
  }

  private ClientRights rightsWith(String line) throws IOException {
    return ClientAccess.ofFile(file(RULES + line)).authenticate(TOKEN).orElseThrow();
  }

  @Test
  void shouldReloadAChangedFileUnlessItIsInvalid() throws IOException {
    ClientAccess access = ClientAccess.ofFile(file(RULES));

    file("principal billing\nnonsense");
    assertThat(access.authenticate(TOKEN)).contains(BILLING);

    file("principal billing");
    await().atMost(TestCluster.SOON).until(() -> access.authenticate(TOKEN).isEmpty());
  }
}
