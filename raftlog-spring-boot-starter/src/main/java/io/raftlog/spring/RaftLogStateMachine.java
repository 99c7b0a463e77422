package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Scope;
import org.springframework.stereotype.Component;

/**
 * Runs a {@link io.raftlog.StateMachine} on a log while the application is running. The class
 * becomes a prototype bean, which Spring instantiates whenever the node needs an empty state.
 *
 * <pre>
 * &#64;RaftLogStateMachine(log = "shop")
 * class Shop extends TypedStateMachine&lt;Command, String&gt; { ... }
 * </pre>
 *
 * <p>To use it, inject {@code TypedReplicated<Shop, Command, String>}, or {@code Replicated<Shop>}
 * if it is not typed. The class itself cannot be injected, because only the state machine's thread
 * may access the state.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Component
@Scope(BeanDefinition.SCOPE_PROTOTYPE)
public @interface RaftLogStateMachine {
  /**
   * {@return the id of the log, which must exist when the node starts; may contain placeholders}
   */
  String log();

  /** {@return the name of a {@link io.raftlog.StateOptions} bean; empty for the default options} */
  String options() default "";
}
