package io.raftlog.examples.shop;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Strict JSON for requests, commands, answers and snapshots. */
final class Json {
  static final JsonMapper MAPPER =
      JsonMapper.builder()
          .registerSubtypes(Command.class.getPermittedSubclasses())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .build();

  private Json() {}

  static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Command command(byte[] json) {
    return parse(json, Command.class);
  }

  /** Refuses bad input in our own words: Jackson's messages may differ between nodes. */
  static <T> T parse(byte[] json, Class<T> type) {
    try {
      T value = MAPPER.readValue(json, type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      if (e.getCause() instanceof Refusal refusal) {
        throw refusal;
      }
      if (e instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
        throw new Refusal(
            400, "unknown field or bad value: " + mapping.getPath().get(0).getFieldName());
      }
    }
    throw new Refusal(400, "expected one JSON object with the fields of this request");
  }
}
