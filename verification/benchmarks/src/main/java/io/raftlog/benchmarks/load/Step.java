package io.raftlog.benchmarks.load;

import io.raftlog.benchmarks.contender.Payloads;
import java.time.Duration;

/**
 * One load of an {@link AppendWorkload}.
 *
 * @param payloads what is appended
 * @param load how appends are kept in flight
 * @param inFlight the largest number of appends in flight
 * @param warmUp time of load before the measurement
 * @param duration time of the measurement; zero if the step only warms up
 */
public record Step(
    Payloads payloads, Load load, int inFlight, Duration warmUp, Duration duration) {}
