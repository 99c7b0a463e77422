package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Binds a parameter of a {@link RaftLogListener} to the record's key. A {@code byte[]} or {@code
 * ByteBuffer} receives the raw bytes. Other types, such as {@code String}, {@code long}, {@code
 * UUID} or an enum, are converted from UTF-8 text.
 *
 * <p>If the record has no key, the parameter is null or an empty {@code Optional}. For a primitive
 * parameter, the conversion fails.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface RaftLogKey {}
