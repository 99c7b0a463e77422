/**
 * The web server of the examples, and JSON in front of a state machine. Start at {@link
 * io.raftlog.examples.web.Routes}.
 */
@NullMarked
package io.raftlog.examples.web;

import org.jspecify.annotations.NullMarked;
