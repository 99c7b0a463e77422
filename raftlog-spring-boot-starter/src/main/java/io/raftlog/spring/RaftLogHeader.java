package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Binds a parameter of a {@link RaftLogListener} to a record header. Conversion and missing values
 * work as for {@link RaftLogKey}.
 *
 * <p>A header can occur more than once. A collection or an array, such as {@code List<String>},
 * receives all its values in order, and is empty if the record has none. A value is never split.
 * Any other type, including {@code byte[]}, receives the last value. In a {@linkplain
 * RaftLogListener#batch batch}, these rules apply to each element of the parameter's list.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface RaftLogHeader {
  /** {@return the header's name} */
  String value();
}
