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
 *
 * <p>Classes that are views of one event get the same explicit name. A parameter such as {@code
 * Envelope<Paid>} is rejected, because the header names only {@code Envelope}, even with this
 * annotation. Use a class without type parameters, or {@code Envelope<Event>} with {@code
 * JsonTypeInfo} on the interface {@code Event}.
 *
 * <p>A listener can ignore records whose name it does not accept, so replace an inherited name such
 * as {@code transfer} in separate releases:
 *
 * <ol>
 *   <li>If a listener takes the supertype, list the subclasses in the supertype's {@code
 *       JsonSubTypes}, or their simple names in its {@link #aliases}.
 *   <li>Annotate each subclass with {@code @RaftLogType(aliases = "transfer")}. New records then
 *       carry the simple class name, which the previous release also accepts. Records that are
 *       stored as {@code transfer} remain ambiguous.
 *   <li>Remove the alias when no listener or decider will read those records again.
 * </ol>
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
