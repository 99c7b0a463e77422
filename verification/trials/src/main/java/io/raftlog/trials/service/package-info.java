/**
 * Support for the end-to-end tests of the examples: runs an example with a state machine in several
 * processes, and calls it over HTTP.
 */
@NullMarked
package io.raftlog.trials.service;

import org.jspecify.annotations.NullMarked;
