package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.UncheckedIOException;

/** Converts between the messages of broker.proto and their standard JSON form. */
public final class Json {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace().alwaysPrintFieldsWithNoPresence();
  private static final int MAX_REASON_LENGTH = 200;

  private Json() {}

  /** Returns the message as one line of JSON. Line breaks within strings are escaped. */
  public static String print(MessageOrBuilder message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Merges JSON into the builder. Throws {@link Refusal} for invalid JSON or unknown fields. */
  public static <B extends Message.Builder> B parse(String json, B builder) {
    try {
      JsonFormat.parser().merge(json, builder);
      return builder;
    } catch (InvalidProtocolBufferException e) {
      String reason = String.valueOf(e.getMessage());
      throw new Refusal(
          INVALID_ARGUMENT, reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)));
    }
  }
}
