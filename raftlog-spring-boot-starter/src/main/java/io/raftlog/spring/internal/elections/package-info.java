/** Publishes the metrics of elections. Not API. */
@NullMarked
package io.raftlog.spring.internal.elections;

import org.jspecify.annotations.NullMarked;
