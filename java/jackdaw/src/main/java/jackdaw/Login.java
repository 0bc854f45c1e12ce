package jackdaw;

import java.nio.file.Path;

/**
 * What a client needs for the {@code SASL_SSL} listeners of a secure cluster.
 *
 * @param bootstrapServers the addresses of these listeners, separated by commas
 * @param authority the CA certificate to trust, in PEM format
 * @param mechanism the SASL mechanism, such as {@code SCRAM-SHA-512}
 * @param username the name of a user with full access
 * @param password the user's password
 */
public record Login(
    String bootstrapServers, Path authority, String mechanism, String username, String password) {
  @Override
  public String toString() {
    return "Login[" + username + " at " + bootstrapServers + "]";
  }
}
