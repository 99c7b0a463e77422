package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names a class of payloads, and its subclasses that have no name of their own. The {@link
 * RaftLogTemplate} writes the name into the header {@value #HEADER}; without this annotation it
 * writes the simple name of the class.
 *
 * <p>A {@link RaftLogListener} that takes such a class passes over records of other types. It still
 * gets records without the header.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RaftLogType {
  /** The header with the name of a record's type, as UTF-8 text. */
  String HEADER = "raftlog-type";

  /** {@return the name to write; empty for the simple name of the annotated class} */
  String value() default "";

  /** {@return further names to read, such as earlier ones. The simple name is always read} */
  String[] aliases() default {};
}
