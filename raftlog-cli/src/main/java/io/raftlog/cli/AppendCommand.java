package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.AppendResult;
import io.raftlog.admin.internal.protocol.Appends;
import io.raftlog.admin.internal.protocol.Bytes;
import io.raftlog.admin.internal.protocol.HeaderView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "append", description = "Append arguments, a file, or the lines of standard input.")
final class AppendCommand extends Action {
  /**
   * The total payload size at which a batch is sent. It is low enough that the batch's JSON fits
   * into one request, even if its last payload has the default maximum size.
   */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int MAX_PAYLOAD_BYTES = 2 << 20;
  static final int REPLACEMENT_CHARACTER = 0xFFFD;

  @Mixin final Connection connection = new Connection();

  @Parameters(index = "0", paramLabel = "LOG", description = "The name of the log.")
  String log = "";

  @Parameters(
      index = "1..*",
      paramLabel = "TEXT",
      description = "The payloads; each argument becomes one record.")
  List<String> texts = new ArrayList<>();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Append the whole file as one record.")
  @Nullable Path file;

  @Option(
      names = "--raw",
      description =
          "Preserve all bytes of standard input except line feeds. By default the input must be UTF-8 text, and is stored without byte order marks or trailing carriage returns.")
  boolean raw;

  @Option(names = "--key", paramLabel = "TEXT", description = "The key of every record.")
  @Nullable String key;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=TEXT",
      description = "A header to add to every record; may be repeated.")
  List<String> headers = new ArrayList<>();

  @Option(
      names = "--producer",
      paramLabel = "ID",
      description =
          "A producer id that makes the command idempotent: retrying it stores no duplicates.")
  @Nullable String producer;

  @Option(
      names = "--sequence",
      paramLabel = "NUMBER",
      description = "The sequence number of the first record. Default: 0.")
  long sequence;

  private int nextText;
  private long stored;
  private long duplicates;
  private long lastOffset = AppendResult.OFFSET_UNKNOWN;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (file != null && !texts.isEmpty()) {
      throw new Failure(Exit.USAGE, "TEXT and --file cannot be combined");
    }
    if (producer == null && sequence != 0) {
      throw new Failure(Exit.USAGE, "--sequence needs --producer");
    }
    Stream.of(texts.stream(), headers.stream(), Stream.ofNullable(key), Stream.ofNullable(producer))
        .flatMap(Function.identity())
        .forEach(AppendCommand::checkDecoded);
    List<HeaderView> parsed = headers.stream().map(AppendCommand::header).toList();
    Cluster cluster = connection.open(terminal);
    // Check the connection and the log now, so that the command fails before the user has typed any
    // input.
    var unused = cluster.any(node -> node.status(log));
    try {
      InputLines lines =
          file == null && texts.isEmpty() ? new InputLines(terminal, raw, MAX_PAYLOAD_BYTES) : null;
      for (List<Bytes> batch = nextBatch(lines); !batch.isEmpty(); batch = nextBatch(lines)) {
        Deque<Bytes> waiting = new ArrayDeque<>(batch);
        long confirmed =
            cluster.any(producer != null, node -> send(node, waiting, parsed, terminal));
        terminal.flush();
        terminal.progress("stored " + Words.count(confirmed, "record"));
      }
    } catch (Failure | IOException e) {
      throw explained(Failure.of(e));
    }
    terminal.text(
        "Appended %s to %s%s%s"
            .formatted(
                Words.count(stored - duplicates, "record"),
                log,
                duplicates == 0 ? "" : "; it already had " + duplicates,
                lastOffset < 0 ? "." : ". The last is at offset " + lastOffset + "."));
    return Exit.OK;
  }

  /**
   * Rejects an argument in which the JVM has replaced undecodable characters, as happens in a
   * locale that is not UTF-8.
   */
  private static void checkDecoded(String argument) {
    if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      throw new Failure(
          Exit.USAGE,
          "an argument is not valid in this locale; set LC_ALL=C.UTF-8, or use standard input");
    }
  }

  private static HeaderView header(String nameAndValue) {
    String[] parts = nameAndValue.split("=", 2);
    if (parts.length < 2) {
      throw new Failure(
          Exit.USAGE, "a header must be NAME=TEXT, but was '%s'".formatted(nameAndValue));
    }
    return new HeaderView(parts[0], new Bytes(parts[1], null));
  }

  /**
   * Returns the next batch of payloads. Waits for the first payload, and then adds those that are
   * available without waiting. Returns an empty list at the end of the input.
   */
  private List<Bytes> nextBatch(@Nullable InputLines lines) throws IOException {
    List<Bytes> batch = new ArrayList<>();
    int bytes = 0;
    do {
      byte[] payload = nextPayload(lines);
      if (payload == null) {
        break;
      }
      if (payload.length > MAX_PAYLOAD_BYTES) {
        throw new Failure(
            Exit.FAILED,
            "record %s of the input exceeds the limit of %s"
                .formatted(stored + batch.size() + 1, Words.size(MAX_PAYLOAD_BYTES)));
      }
      batch.add(Bytes.of(ByteBuffer.wrap(payload)));
      bytes += payload.length;
    } while (file == null
        && bytes < BATCH_BYTES
        && batch.size() < Protocol.MAX_RECORDS
        && (lines == null || lines.isReady()));
    return batch;
  }

  private byte @Nullable [] nextPayload(@Nullable InputLines lines) throws IOException {
    if (file != null) {
      return stored > 0 ? null : readFile(file);
    }
    if (lines == null) {
      return nextText < texts.size() ? texts.get(nextText++).getBytes(UTF_8) : null;
    }
    return lines.next();
  }

  private static byte[] readFile(Path path) throws IOException {
    try (InputStream bytes = Files.newInputStream(path)) {
      return bytes.readNBytes(MAX_PAYLOAD_BYTES + 1);
    }
  }

  /**
   * Sends the waiting payloads, and removes those that the node confirms, so that a retry sends
   * only the rest. Returns the total number of stored records.
   */
  private long send(
      Endpoint node, Deque<Bytes> waiting, List<HeaderView> parsed, Terminal terminal) {
    Appends appends =
        new Appends(
            producer,
            producer == null ? null : Long.valueOf(sequence + stored),
            key == null ? null : new Bytes(key, null),
            parsed,
            List.copyOf(waiting));
    Appends.Outcome outcome = node.post(Endpoint.Query.of(Route.APPEND).with("log", log), appends);
    for (Appends.Stored record : outcome.stored()) {
      waiting.removeFirst();
      stored++;
      duplicates += record.duplicate() ? 1 : 0;
      lastOffset = record.offset();
    }
    outcome.stored().forEach(terminal::data);
    Problem problem = outcome.problem();
    if (problem != null) {
      throw Failure.of(problem);
    }
    return stored;
  }

  private Failure explained(Failure e) {
    String state =
        stored == 0
            ? "Nothing was appended"
            : "The log has the first %s of the input".formatted(Words.count(stored, "record"));
    if (e.exit == Exit.OUTCOME_UNKNOWN) {
      state =
          "Confirmed: %s. More may be in the log: %s"
              .formatted(
                  Words.count(stored, "record"),
                  producer == null ? "read it before you repeat them" : "repeat the same command");
    }
    return new Failure(e.exit, e.getMessage() + ". " + state);
  }
}
