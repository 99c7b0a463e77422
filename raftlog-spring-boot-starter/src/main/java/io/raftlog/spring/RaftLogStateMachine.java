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
 * Runs a {@link io.raftlog.StateMachine} on a log for as long as the application runs. The class is
 * a component, of which Spring creates a new instance whenever the node needs an empty state.
 *
 * <pre>
 * &#64;RaftLogStateMachine(log = "shop")
 * class Shop extends TypedStateMachine&lt;Command, String&gt; { ... }
 * </pre>
 *
 * <p>Inject {@code TypedReplicated<Shop, Command, String>}, or {@code Replicated<Shop>} for a
 * machine that is not typed. The class itself cannot be injected: only the machine's thread may
 * touch the state.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Component
@Scope(BeanDefinition.SCOPE_PROTOTYPE)
public @interface RaftLogStateMachine {
  /** {@return the id of a log that the node has at its start; may have placeholders} */
  String log();

  /** {@return the name of a {@link io.raftlog.StateOptions} bean; empty for the default options} */
  String options() default "";
}
