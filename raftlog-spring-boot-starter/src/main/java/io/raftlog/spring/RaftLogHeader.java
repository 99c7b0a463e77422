package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a parameter of a {@link RaftLogListener} the record's last header with a name. Types and
 * missing values are as for {@link RaftLogKey}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface RaftLogHeader {
  /** {@return the header's name} */
  String value();
}
