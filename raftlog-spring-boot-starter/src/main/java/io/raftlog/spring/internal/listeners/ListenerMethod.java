package io.raftlog.spring.internal.listeners;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.ConsumeOptions;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.RedactedException;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.WriteOwner;
import io.raftlog.spring.PayloadConverter;
import io.raftlog.spring.RaftLogHandler;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogListener.UnknownTypes;
import io.raftlog.spring.RaftLogProperties;
import io.raftlog.spring.internal.Names;
import io.raftlog.spring.internal.payloads.TypeCollisions;
import io.raftlog.spring.internal.payloads.TypeRules;
import io.raftlog.spring.internal.payloads.UnconvertibleException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A validated {@link RaftLogListener} method, with its placeholders resolved. Immutable. */
public record ListenerMethod(
    String name,
    Object bean,
    Method method,
    ListenerArguments arguments,
    RaftLogListener annotation,
    String log,
    String subscription,
    String deadLetterLog,
    int concurrency,
    ConsumeOptions timing) {

  /** The default of {@link RaftLogListener#subscription}, which differs from an explicit "". */
  private static final String OMITTED = "\0";

  private static final int MAX_SHARED_NAME_BYTES = 240;

  private static final ThreadLocal<@Nullable ListenerMethod> RUNNING = new ThreadLocal<>();

  public static ListenerMethod of(
      String beanName,
      Object bean,
      Method method,
      RaftLogListener annotation,
      UnaryOperator<String> names,
      PayloadConverter converter,
      UnknownTypes unknownTypes,
      Map<String, Map<String, Class<?>>> typesByLog) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    Assert.isTrue(
        CompletionStage.class.isAssignableFrom(method.getReturnType())
            || (method.getReturnType() == void.class && !isAsync(method, type)),
        "it must return a CompletionStage, or be void and not @Async: a record is committed when the method is done; for a Mono, return mono.toFuture(), and for a suspend function, call it inside runBlocking { } from a function that returns Unit");
    Assert.isTrue(
        !annotation.subscription().equals(OMITTED),
        "it needs a subscription; name a consumer group to share the records among the instances and to continue after a restart, or write subscription = \"\" if every instance should begin at %s after each start"
            .formatted(annotation.start()));
    String log = names.apply(annotation.log());
    String deadLetterLog = names.apply(annotation.deadLetterLog());
    TypeRules rules =
        new TypeRules(
            annotation.unknownTypes() == UnknownTypes.DEFAULT
                ? unknownTypes
                : annotation.unknownTypes(),
            typesByLog.computeIfAbsent(log, id -> new ConcurrentHashMap<>()));
    return new ListenerMethod(
        beanName + "." + method.getName(),
        bean,
        invocable,
        new ListenerArguments(method, type, annotation.batch(), names, converter, rules),
        annotation,
        log,
        names.apply(annotation.subscription()),
        deadLetterLog,
        parseConcurrency(names.apply(annotation.concurrency())),
        parseTiming(annotation, names));
  }

  /** Throws {@link IllegalArgumentException} if the payload's type name is ambiguous on the log. */
  public void checkTypeNames(TypeCollisions collisions) {
    arguments.payload().ifPresent(reader -> collisions.checkReader(log, reader));
  }

  /** Returns the default options with the listener's delay, commit interval and handler timeout. */
  private static ConsumeOptions parseTiming(
      RaftLogListener annotation, UnaryOperator<String> names) {
    ConsumeOptions delayed =
        ConsumeOptions.DEFAULT.withDelay(
            parseDuration("delay", names.apply(annotation.delay())).orElse(Duration.ZERO));
    Optional<Duration> interval =
        parseDuration("commitInterval", names.apply(annotation.commitInterval()));
    Assert.isTrue(
        interval.isEmpty() || !annotation.subscription().isEmpty(),
        "commitInterval needs a subscription");
    ConsumeOptions timing = interval.map(delayed::withCommitInterval).orElse(delayed);
    return parseDuration("handlerTimeout", names.apply(annotation.handlerTimeout()))
        .map(timing::withHandlerTimeout)
        .orElse(timing);
  }

  private static Optional<Duration> parseDuration(String attribute, String text) {
    try {
      return text.isBlank()
          ? Optional.empty()
          : Optional.of(DurationStyle.detectAndParse(text.strip()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s must be a duration such as 30s, 15m or PT1H30M, but was %s"
              .formatted(attribute, text),
          e);
    }
  }

  private static int parseConcurrency(String text) {
    int slices = text.strip().matches("[0-9]{1,3}") ? Integer.parseInt(text.strip()) : 0;
    Assert.isTrue(
        slices >= 1 && slices <= ConsumeOptions.MAX_SLICES,
        "concurrency must be from 1 to %s, but was %s".formatted(ConsumeOptions.MAX_SLICES, text));
    return slices;
  }

  private static boolean isAsync(Method method, Class<?> type) {
    return AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class);
  }

  public ListenerMethod {
    Assert.isTrue(annotation.batch() || annotation.maxBatch() == 0, "maxBatch needs batch = true");
    Assert.isTrue(
        annotation.maxBatch() >= 0 && annotation.maxBatch() <= ConsumeOptions.MAX_BATCH,
        "maxBatch must be from 1 to %s, but was %s"
            .formatted(ConsumeOptions.MAX_BATCH, annotation.maxBatch()));
    Assert.isTrue(
        annotation.attempts() >= 0,
        "attempts must not be negative, but was " + annotation.attempts());
    Names.checkLog("log", log);
    if (!annotation.subscription().isEmpty()) {
      Names.check("subscription", subscription);
      DeadLetterSource.checkGroupName(subscription);
    }
    if (subscription.isEmpty()) {
      Assert.isTrue(timing.delay().isZero(), "delay needs a subscription");
      Assert.isTrue(timing.handlerTimeout().isEmpty(), "handlerTimeout needs a subscription");
      Assert.isTrue(!arguments.takesBatch(), "a Batch parameter needs a subscription");
    }
    if (annotation.transactional()) {
      Assert.isTrue(!subscription.isEmpty(), "transactional needs a subscription");
      Assert.isTrue(
          method.getReturnType() == void.class,
          "a transactional listener must be void, because work on another thread is outside its transaction");
    }
    if (concurrency > 1) {
      Assert.isTrue(!subscription.isEmpty(), "concurrency needs a subscription");
      Assert.isTrue(
          subscription.getBytes(UTF_8).length <= MAX_SHARED_NAME_BYTES,
          "with concurrency, the subscription name must be at most %s bytes of UTF-8"
              .formatted(MAX_SHARED_NAME_BYTES));
    }
    if (deadLetterLog.isEmpty()) {
      Assert.isTrue(
          annotation.attempts() == 0
              && annotation.retryOn().length == 0
              && annotation.noRetryOn().length == 0,
          "each of attempts, retryOn and noRetryOn needs a deadLetterLog: without one, a record is retried indefinitely");
    } else {
      Names.checkLog("deadLetterLog", deadLetterLog);
      Assert.isTrue(!subscription.isEmpty(), "deadLetterLog needs a subscription");
      Assert.isTrue(!deadLetterLog.equals(log), "deadLetterLog must differ from log");
      String slice = concurrency == 1 ? "" : "-" + (concurrency - 1);
      Names.check(
          "the dead-letter producer id", "dead-letters" + slice + "/" + log + "/" + subscription);
    }
  }

  boolean isDurable() {
    return !subscription.isEmpty();
  }

  public boolean sharesSubscriptionWith(ListenerMethod other) {
    return isDurable() && log.equals(other.log) && subscription.equals(other.subscription);
  }

  /**
   * Whether the method has {@link RaftLogHandler}, so that its attributes come from the annotation
   * on its class.
   */
  boolean isHandler() {
    return AnnotatedElementUtils.hasAnnotation(method, RaftLogHandler.class);
  }

  boolean startsAtEnd() {
    return annotation.start() == RaftLogListener.Start.LATEST;
  }

  /** Returns the maximum number of records in one call. */
  int maxRecords() {
    if (!annotation.batch()) {
      return 1;
    }
    return annotation.maxBatch() > 0 ? annotation.maxBatch() : ConsumeOptions.DEFAULT.maxBatch();
  }

  public ConsumeOptions options(RaftLogProperties.Listener retries) {
    ConsumeOptions options =
        timing
            .withStart(startsAtEnd() ? StartAt.latest() : StartAt.earliest())
            .withSlices(concurrency)
            .withThreads(concurrency)
            .withMaxBatch(maxRecords())
            .withOnTrimmed(annotation.onTrimmed())
            .withAttempts(annotation.attempts() > 0 ? annotation.attempts() : retries.attempts())
            .withBackoff(atMostADay(retries.backoff()), atMostADay(retries.maxBackoff()))
            .withLease(retries.lease())
            .withRetryIf(this::isWorthRetrying);
    return deadLetterLog.isEmpty() ? options : options.withDeadLetters(deadLetterLog);
  }

  private boolean isWorthRetrying(Throwable failure) {
    return !(failure instanceof UnconvertibleException)
        && !matches(failure, annotation.noRetryOn())
        && (annotation.retryOn().length == 0 || matches(failure, annotation.retryOn()));
  }

  private static boolean matches(Throwable failure, Class<?>[] classes) {
    return Causes.of(failure)
        .anyMatch(
            cause ->
                Stream.of(classes)
                    .anyMatch(type -> type.isInstance(RedactedException.unwrap(cause))));
  }

  public static Optional<RetryLaterException> findRetryLater(Throwable failure) {
    return Causes.of(failure)
        .filter(RetryLaterException.class::isInstance)
        .map(RetryLaterException.class::cast)
        .findFirst();
  }

  static Duration atMostADay(Duration backoff) {
    return Collections.min(List.of(backoff, Duration.ofDays(1)));
  }

  /** Calls the method, waits until it is done, and throws its failure without a wrapper. */
  void call(Object[] values) throws Exception {
    RUNNING.set(this);
    try {
      if (method.invoke(bean, values) instanceof CompletionStage<?> stage) {
        await(stage);
      }
    } catch (InvocationTargetException | ExecutionException e) {
      ReflectionUtils.rethrowException(Objects.requireNonNullElse(e.getCause(), e));
    } finally {
      RUNNING.remove();
    }
  }

  /** Waits outside the handler's scope, where a failure would count as seen by the listener. */
  private static void await(CompletionStage<?> stage)
      throws InterruptedException, ExecutionException {
    WriteOwner scope = HandlerScope.replace(null);
    try {
      ModuleWaits.get(stage.toCompletableFuture());
    } finally {
      var unused = HandlerScope.replace(scope);
    }
  }

  /**
   * Whether the calling thread is running the listener method with this qualified name. Spring
   * names a declared transaction after the method that has begun it.
   */
  public static boolean isRunning(@Nullable String qualifiedName) {
    ListenerMethod running = RUNNING.get();
    return running != null
        && ClassUtils.getQualifiedMethodName(
                running.method, AopProxyUtils.ultimateTargetClass(running.bean))
            .equals(qualifiedName);
  }
}
