/**
 * Adapts Spring Boot's SSL bundles to raftlog's certificates, including reloads. Not for
 * applications.
 */
@NullMarked
package io.raftlog.spring.internal.tls;

import org.jspecify.annotations.NullMarked;
