/**
 * Adapters for the systems under test, which are called contenders. Start with {@link
 * io.raftlog.benchmarks.contender.Contender}.
 */
@NullMarked
package io.raftlog.benchmarks.contender;

import org.jspecify.annotations.NullMarked;
