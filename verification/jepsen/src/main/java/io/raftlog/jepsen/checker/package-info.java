/**
 * Checks a recorded run for anomalies. Start reading at {@link io.raftlog.jepsen.checker.Verdict}.
 * The checkers apply the same rules as the simulator, and also count the anomalies under their
 * Jepsen names.
 */
@NullMarked
package io.raftlog.jepsen.checker;

import org.jspecify.annotations.NullMarked;
