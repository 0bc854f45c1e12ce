package jackdaw;

import java.util.Optional;

/** The cluster didn't start, or a call failed. */
public final class JackdawException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;

  JackdawException(String message) {
    this(message, null, null);
  }

  JackdawException(String message, Throwable cause) {
    this(message, null, cause);
  }

  JackdawException(String message, String code, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  /** Returns Kafka's name for the error, such as {@code TOPIC_ALREADY_EXISTS}, if it has one. */
  public Optional<String> code() {
    return Optional.ofNullable(code);
  }

  static JackdawException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new JackdawException("Interrupted while waiting for Jackdaw", cause);
  }
}
