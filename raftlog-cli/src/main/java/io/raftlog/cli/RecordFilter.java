package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.admin.internal.protocol.Bytes;
import io.raftlog.admin.internal.protocol.PayloadMatcher;
import io.raftlog.admin.internal.protocol.PrintedBytes;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.RecordView;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select records by content. All must match. Owned by the main thread. */
final class RecordFilter {
  @Option(
      names = "--key",
      converter = SearchText.class,
      paramLabel = "KEY",
      description = "Print only records with this key. Write a binary key as base64:DATA.")
  @Nullable String key;

  @Option(
      names = {"-H", "--header"},
      converter = SearchText.class,
      paramLabel = "NAME[=VALUE]",
      description = "Print only records with this header. Repeatable.")
  List<String> headers = new ArrayList<>();

  @Option(
      names = "--contains",
      converter = SearchText.class,
      paramLabel = "TEXT",
      description =
          "Print only records whose payload contains this text (case-sensitive). Repeatable.")
  List<String> texts = new ArrayList<>();

  private final Map<String, PayloadMatcher> matchers = new HashMap<>();

  boolean isEmpty() {
    return key == null && headers.isEmpty() && texts.isEmpty();
  }

  /** Returns the key by which a member can filter, or null if there is none or it is too long. */
  @Nullable String keyForMember() {
    return key != null && URLEncoder.encode(key, UTF_8).length() <= Protocol.MAX_URI_CHARS / 2
        ? key
        : null;
  }

  boolean matches(RecordView record) {
    if (isEmpty()) {
      return true;
    }
    return (key == null || isEqual(record.key(), key))
        && headers.stream().allMatch(header -> hasHeader(record, header))
        && texts.stream()
            .map(text -> matchers.computeIfAbsent(text, PayloadMatcher::new))
            .allMatch(matcher -> matcher.matches(record.payload().decode()));
  }

  private static boolean hasHeader(RecordView record, String wanted) {
    String[] parts = wanted.split("=", 2);
    return record.headers().stream()
        .filter(header -> header.name().equals(parts[0]))
        .anyMatch(
            header ->
                parts.length == 1
                    || isEqual(header.value(), parts[1])
                    || parts[1].equals(PrintedBytes.value(header.value())));
  }

  private static boolean isEqual(@Nullable Bytes bytes, String wanted) {
    return bytes != null
        && (wanted.equals(bytes.text())
            || wanted.equals("base64:" + Base64.getEncoder().encodeToString(bytes.decode())));
  }
}
