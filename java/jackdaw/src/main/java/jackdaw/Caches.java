package jackdaw;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;

/** The directories that a {@link Bundle} can be unpacked into. */
final class Caches {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  private Caches() {}

  static Path findUsual() {
    String configured = System.getenv("XDG_CACHE_HOME");
    if (configured != null && !configured.isEmpty()) {
      return Path.of(configured, "jackdaw").toAbsolutePath();
    }
    String localAppData = System.getenv("LOCALAPPDATA");
    return IS_WINDOWS && localAppData != null
        ? Path.of(localAppData, "jackdaw", "cache")
        : Path.of(System.getProperty("user.home"), ".cache", "jackdaw");
  }

  /** The cache holds programs that we run, so no other user may have created or may change it. */
  static Path createTemporary() throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    if (IS_WINDOWS) {
      // Each user has a separate temporary directory.
      return parent.resolve("jackdaw-cache");
    }
    UserPrincipal user = findUser(parent);
    Path cache = parent.resolve("jackdaw-cache-" + user.getName());
    Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rwx------");
    try {
      return Files.createDirectory(cache, PosixFilePermissions.asFileAttribute(ownerOnly));
    } catch (FileAlreadyExistsException e) {
      var found = Files.readAttributes(cache, PosixFileAttributes.class, NOFOLLOW_LINKS);
      if (found.isDirectory()
          && found.owner().equals(user)
          && found.permissions().equals(ownerOnly)) {
        return cache;
      }
      throw new IOException(cache + " isn't a private directory of this user", e);
    }
  }

  /** Unlike {@code user.name}, a file's owner is also known for a user ID without a name. */
  private static UserPrincipal findUser(Path directory) throws IOException {
    Path probe = Files.createTempFile(directory, "jackdaw-", null);
    try {
      return Files.getOwner(probe);
    } finally {
      Files.delete(probe);
    }
  }
}
