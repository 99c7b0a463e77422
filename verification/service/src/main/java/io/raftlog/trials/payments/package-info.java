/**
 * Tests a whole Spring Boot service on PostgreSQL under faults. Start with {@code ServiceTrial}.
 */
@NullMarked
package io.raftlog.trials.payments;

import org.jspecify.annotations.NullMarked;
