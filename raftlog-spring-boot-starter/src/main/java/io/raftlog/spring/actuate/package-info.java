/** Health, metrics and the endpoint for Spring Boot's actuator. Only Spring uses these classes. */
@NullMarked
package io.raftlog.spring.actuate;

import org.jspecify.annotations.NullMarked;
