package io.raftlog.admin;

import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.raftlog.admin.internal.protocol.Protocol;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Reads a request's JSON body, and rejects what Gson would accept silently: an unknown field, a
 * repeated field, and null in a list. Owned by a request's thread.
 */
final class StrictBodyReader extends JsonReader {
  /** The names of the fields read so far in each open object, innermost object first. */
  private final Deque<Set<String>> openObjects = new ArrayDeque<>();

  private String lastName = "";

  private StrictBodyReader(String text) {
    super(new StringReader(text));
  }

  static <T> T parse(String text, Class<T> type) throws IOException {
    try (StrictBodyReader reader = new StrictBodyReader(text)) {
      T body =
          Objects.requireNonNull(
              Protocol.JSON.fromJson(reader, TypeToken.get(type)), "it is empty");
      reader.checkEnd();
      return body;
    }
  }

  private void checkEnd() {
    try {
      if (peek() == JsonToken.END_DOCUMENT) {
        return;
      }
    } catch (IOException e) {
      // Continue to the exception below, because Gson's message advises a Java programmer.
    }
    throw new IllegalArgumentException("text follows the JSON object");
  }

  @Override
  public void beginObject() throws IOException {
    super.beginObject();
    openObjects.push(new HashSet<>());
  }

  @Override
  public void endObject() throws IOException {
    super.endObject();
    openObjects.pop();
  }

  @Override
  public String nextName() throws IOException {
    lastName = super.nextName();
    if (!openObjects.element().add(lastName)) {
      throw new IllegalArgumentException("repeated field " + AdminRequest.printable(lastName));
    }
    return lastName;
  }

  /** Gson skips only the values of unknown fields. */
  @Override
  public void skipValue() {
    throw new IllegalArgumentException("unknown field " + AdminRequest.printable(lastName));
  }

  @Override
  public void nextNull() throws IOException {
    if (getPath().endsWith("]")) {
      throw new IllegalArgumentException(getPath().replace("$.", "") + " must not be null");
    }
    super.nextNull();
  }
}
