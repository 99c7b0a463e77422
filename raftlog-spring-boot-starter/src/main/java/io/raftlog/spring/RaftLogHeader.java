package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Binds a parameter of a {@link RaftLogListener} to a record header. If the header occurs more than
 * once, the last value is used. Conversion and missing values work as for {@link RaftLogKey}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface RaftLogHeader {
  /** {@return the header's name} */
  String value();
}
