/**
 * End-to-end tests that run the broker example in separate processes. They apply load, kill nodes,
 * and drive the web page in a browser.
 */
@NullMarked
package io.raftlog.trials.broker;

import org.jspecify.annotations.NullMarked;
