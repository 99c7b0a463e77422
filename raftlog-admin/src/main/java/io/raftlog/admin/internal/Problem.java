package io.raftlog.admin.internal;

/** Why a request has failed. */
public record Problem(Kind error, String message) {
  /** What the caller can conclude. */
  public enum Kind {
    BAD_REQUEST(400),
    UNAUTHORIZED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    /** The state of the cluster does not allow the request. */
    REFUSED(409),
    TOO_LARGE(413),
    INTERNAL(500),
    /** Nothing was changed. Another node, or a later attempt, may succeed. */
    UNAVAILABLE(503),
    /** The change may take effect, now or later. */
    OUTCOME_UNKNOWN(504);

    public final int httpStatus;

    Kind(int httpStatus) {
      this.httpStatus = httpStatus;
    }
  }
}
