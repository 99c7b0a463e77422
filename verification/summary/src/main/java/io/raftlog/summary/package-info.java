/** The last step of the build: {@link io.raftlog.summary.TestSummary}. No code depends on it. */
@NullMarked
package io.raftlog.summary;

import org.jspecify.annotations.NullMarked;
