/**
 * Checks and measures the job queue example in real processes. Start at {@link
 * io.raftlog.trials.jobs.JobsTrial}.
 */
@NullMarked
package io.raftlog.trials.jobs;

import org.jspecify.annotations.NullMarked;
