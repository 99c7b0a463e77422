/**
 * The web server shared by the examples, which exposes a state machine as a JSON API. Start at
 * {@link io.raftlog.examples.web.Routes}.
 */
@NullMarked
package io.raftlog.examples.web;

import org.jspecify.annotations.NullMarked;
