package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method for one record type in a class that is annotated with {@link RaftLogListener}.
 * The methods form one listener, so records of different types stay in order.
 *
 * <p>A record's {@linkplain RaftLogType type header} names a class, and the record goes to the
 * method whose payload parameter has that class. At most one method may instead take a parameter
 * whose class does not identify a record type, such as a {@link io.raftlog.LogRecord} or a {@code
 * String}. That default method receives all other records.
 *
 * <p>The default method's records include the subclasses of another method's class, unless that
 * class is sealed or lists them in {@code @JsonSubTypes}. Without a default method, a record of an
 * unknown type is treated as with {@link RaftLogListener.UnknownTypes#FAIL}, unless the listener
 * skips unknown types. A record without a type header fails even then.
 *
 * <p>With {@link RaftLogListener#batch}, each call receives consecutive records for one method, and
 * no method can take a {@link io.raftlog.Batch}. If a call fails, the earlier calls of the same
 * batch are repeated too.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface RaftLogHandler {}
