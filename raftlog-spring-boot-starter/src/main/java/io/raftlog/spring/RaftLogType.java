package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a payload class a stable type name. The {@link RaftLogTemplate} writes the name into the
 * header {@value #HEADER}; without this annotation it writes the simple class name. A subclass that
 * only inherits the name is rejected, unless its payload has a Jackson type id.
 *
 * <p>A {@link RaftLogListener} for an annotated class never receives records of other types, but it
 * does receive the subclasses in its {@code JsonSubTypes}, and records without the header. See
 * {@link RaftLogListener.UnknownTypes} for types that no listener accepts.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RaftLogType {
  /** The header with the name of a record's type, as UTF-8 text. */
  String HEADER = "raftlog-type";

  /** {@return the name to write; empty for the simple name of the annotated class} */
  String value() default "";

  /**
   * {@return additional type names that listeners accept, such as former names} The simple class
   * name is always accepted.
   */
  String[] aliases() default {};
}
