/** Checks that the published modules leave their host's threads alone; start at HostRules. */
@NullMarked
package io.raftlog.lint;

import org.jspecify.annotations.NullMarked;
