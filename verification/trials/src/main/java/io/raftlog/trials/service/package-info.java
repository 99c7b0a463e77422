/**
 * Runs an example with a state machine in several processes, and calls it over HTTP. For the trials
 * of the examples.
 */
@NullMarked
package io.raftlog.trials.service;

import org.jspecify.annotations.NullMarked;
