package io.raftlog.examples.web;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.raftlog.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Strict JSON encoding and decoding for requests, commands, results and snapshots. */
public final class Json {
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .annotationIntrospector(new SealedSubtypes())
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .build();

  /**
   * Registers the permitted subtypes of a sealed interface, so that commands need no {@code
   * JsonSubTypes} annotation.
   */
  private static final class SealedSubtypes extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public List<NamedType> findSubtypes(Annotated type) {
      Class<?>[] permitted = type.getRawType().getPermittedSubclasses();
      return permitted == null ? List.of() : Stream.of(permitted).map(NamedType::new).toList();
    }
  }

  private Json() {}

  /**
   * Returns a codec for commands or results. It rejects unknown fields, so an older release stops
   * its state machine instead of misreading a newer command.
   */
  public static <T> Codec<T> codec(Class<T> type) {
    return Codec.of(MAPPER::writeValueAsBytes, json -> MAPPER.readValue(json, type));
  }

  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Parses client input, and throws {@link Refusal} if it is invalid. Jackson's error messages are
   * replaced, because they expose class names.
   */
  public static <T> T parse(byte[] json, Class<T> type) {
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
