package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a parameter of a {@link RaftLogListener} the record's key. A {@code byte[]} or {@code
 * ByteBuffer} gets the bytes. Other types, such as {@code String}, {@code long}, {@code UUID} or an
 * enum, are converted from UTF-8 text.
 *
 * <p>Without a key, the parameter is null or an empty {@code Optional}. For a primitive type, such
 * a record cannot be converted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface RaftLogKey {}
