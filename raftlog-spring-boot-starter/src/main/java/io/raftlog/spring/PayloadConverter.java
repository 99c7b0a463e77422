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
 * If the application has several Jackson 2 mappers, none of them primary, and no Jackson 3 mapper,
 * it uses the mapper that writes JSON, and startup fails unless exactly one of them does. A Jackson
 * 2 mapper is copied at the first payload, so configure it before then. The copy differs in these
 * ways:
 *
 * <ul>
 *   <li>It rejects a class whose JSON would lose a field or the subclass in a field of an abstract
 *       type, and an enum in which two constants have the same JSON. The check covers the declared
 *       types of all properties, whatever their values. A field that is {@code transient} or has
 *       {@code JsonIgnore} is left out.
 *   <li>An {@code OffsetDateTime} keeps its offset, and a {@code ZonedDateTime} keeps its zone.
 *       Both are written as text. Only a time with a pattern is written in the mapper's time zone.
 *   <li>It rejects a payload in which a field seems to have been renamed, or whose number a field
 *       cannot hold exactly.
 *   <li>A final field with a getter is restored, even if it has an initializer.
 *   <li>An absent field keeps its initial value, even if Jackson 3 prefers an unannotated
 *       constructor with arguments to the one without.
 *   <li>The elements of an appended list or map, and the content of a generic class, have their
 *       {@code JsonTypeInfo} type ids.
 * </ul>
 *
 * <p>With Jackson 2, payloads have the format of the only or primary mapper. If that is an {@code
 * XmlMapper}, they are stored as XML, and the starter logs a warning. This can happen by accident,
 * because Spring Boot 3 defines no mapper beside an {@code XmlMapper} bean. To change the format of
 * a log that has records, write a converter that reads both formats.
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
