/**
 * A replicated job queue over HTTP. The rules are in {@code Jobs}; {@link
 * io.raftlog.examples.jobs.JobsService} starts a node.
 */
@NullMarked
package io.raftlog.examples.jobs;

import org.jspecify.annotations.NullMarked;
