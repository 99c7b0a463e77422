package io.raftlog.spring;

import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Converts between objects and payloads. The default uses the application's Jackson; a bean of this
 * type replaces it. A {@code String} (as UTF-8), a {@code byte[]} and a {@code ByteBuffer} bypass
 * the converter. Implementations must be thread-safe.
 *
 * <p>The default uses a copy of the application's mapper bean, and prefers Jackson 3 to Jackson 2.
 * The copy keeps the offsets and zones of times, and rejects a class whose JSON would lose a field.
 * If the application has several Jackson 2 mappers, none of them primary, and no Jackson 3 mapper,
 * it uses the mapper that writes JSON, and startup fails unless exactly one of them does.
 */
public interface PayloadConverter {
  /** {@return the payload for an object} */
  byte[] write(Object value) throws IOException;

  /**
   * {@return the payload converted to the given type, which is the generic type of a listener's
   * parameter}
   */
  @Nullable Object read(byte[] payload, Type type) throws IOException;
}
