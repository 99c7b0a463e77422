/**
 * Buffers, threads and waiting, for both contract suites. Knows nothing of raftlog. Not an API:
 * only the testkit may depend on it.
 */
@NullMarked
package io.raftlog.testkit.internal;

import org.jspecify.annotations.NullMarked;
