package io.raftlog.internal.consumer.delivery;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.consumer.call.KeyBudget;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.TaskTimer;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Builds a consumer's ports from the few methods that a test needs. By default, the clock stands
 * still. The heap has 256 MiB.
 */
public final class FakePorts {
  private FakePorts() {}

  /** Returns a call whose log and ports implement the named methods, given their arguments. */
  public static ConsumeCall call(
      ConsumeOptions options, Map<String, Function<Object[], Object>> methods) {
    KeyBudget keyBudget = new KeyBudget(256L << 20);
    Object ports =
        Proxy.newProxyInstance(
            LogPort.class.getClassLoader(),
            new Class<?>[] {ConsumerPorts.class, DeliveryThreads.class, TaskTimer.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "threads", "timer" -> proxy;
                  case "nowNanos" -> methods.getOrDefault("nowNanos", none -> 0L).apply(arguments);
                  case "keyBudget" -> keyBudget;
                  default ->
                      Objects.requireNonNull(methods.get(method.getName()), method.getName())
                          .apply(arguments);
                });
    Object log =
        Proxy.newProxyInstance(
            LogPort.class.getClassLoader(),
            new Class<?>[] {LogPort.class},
            (proxy, method, arguments) ->
                Objects.requireNonNull(methods.get(method.getName()), method.getName())
                    .apply(arguments));
    return new ConsumeCall(
        (ConsumerPorts) ports,
        (LogPort) log,
        SubscriptionId.of("billing"),
        options,
        Handling.ofRecords(record -> {}));
  }
}
