package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Scheduled} method only on the instance that leads the application's election. The
 * other instances skip the call. Requires {@code raftlog.table.log} and {@code
 * spring.application.name}.
 *
 * <ul>
 *   <li>One election, named {@code scheduled/} followed by the application's name, serves all such
 *       methods. Only instances with such a method and {@code @EnableScheduling} are candidates.
 *       They must all schedule the same methods, because a method that the leader lacks runs
 *       nowhere.
 *   <li>An instance that disables all these methods with {@code cron = "-"} is not a candidate,
 *       unless your code calls one of them.
 *   <li>A firing during a failover is missed, and a firing during a handover can happen twice.
 *   <li>The application fails to start if it has no table or no name, or if the method is private,
 *       static or final, is in a final class, returns a value or lacks {@code @Scheduled}.
 *   <li>Leadership is checked on the {@code @Async} thread, and before a {@code @Transactional}
 *       method's transaction begins. A call from within the same bean is not checked. A lazy bean
 *       whose declared type has such a method is created at startup.
 *   <li>After startup, a call waits until a leader is known, for up to 1.5 times {@code
 *       raftlog.table.lease} and at most 15 s. Other jobs on the same scheduler thread wait too.
 *   <li>A running call is not interrupted when its term ends, so it can overlap a call on the next
 *       leader. Its instance cannot lead again until the call returns.
 *   <li>On shutdown, the instance keeps leading for up to {@code raftlog.shutdown-timeout} while a
 *       call finishes.
 * </ul>
 *
 * @deprecated With one standing leader, a job can silently run nowhere: a daily job under daily
 *     releases, a job that only some instances have, or any job while the leader drains its
 *     requests. Use ShedLock's {@code @SchedulerLock}, for which the starter provides a lock
 *     provider on the same table.
 */
@Deprecated
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface RaftLogLeaderOnly {}
