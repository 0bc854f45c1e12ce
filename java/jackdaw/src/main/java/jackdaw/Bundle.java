package jackdaw;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * Files in a jar that are unpacked once into the cache. {@code java/bundle.mjs} writes them with an
 * index: a digest, followed by a line with the size and path of each file.
 */
final class Bundle {
  private record Entry(long size, String path) {}

  private static final int BUFFER_BYTES = 1 << 16;

  private final String name;
  private final String digest;
  private final List<Entry> entries = new ArrayList<>();

  private Bundle(String name, String index) {
    this.name = name;
    String[] lines = index.split("\n");
    digest = lines[0];
    for (int i = 1; i < lines.length; i++) {
      int space = lines[i].indexOf(' ');
      entries.add(new Entry(Long.parseLong(lines[i], 0, space, 10), lines[i].substring(space + 1)));
    }
  }

  /** Returns the directory of the unpacked bundle, or null if it isn't on the class path. */
  static Path unpack(String name) {
    try (InputStream index = open(name, "index")) {
      return index == null
          ? null
          : new Bundle(name, new String(index.readAllBytes(), UTF_8)).unpackAnywhere();
    } catch (IOException e) {
      throw new JackdawException(
          "Can't unpack Jackdaw into %s or the temporary directory (%s)."
                  .formatted(Caches.findUsual(), e)
              + " Set XDG_CACHE_HOME to a writable directory.",
          e);
    }
  }

  /** A container that runs with an arbitrary user ID has no home directory to write to. */
  private Path unpackAnywhere() throws IOException {
    Path usual = Caches.findUsual();
    // For a user that the system doesn't know, Java reports "?" as the home directory.
    if (usual.isAbsolute()) {
      try {
        return unpackInto(usual);
      } catch (IOException e) {
        // If the temporary directory fails too, the error names both.
      }
    }
    return unpackInto(Caches.createTemporary());
  }

  private static InputStream open(String name, String path) {
    return Bundle.class.getResourceAsStream("/jackdaw-bundles/" + name + "/" + path);
  }

  /**
   * Each file appears under its name only when it is complete. So checking all of them also repairs
   * the work of a JVM that was killed, or of a program that cleans caches.
   */
  private Path unpackInto(Path cache) throws IOException {
    Path directory = cache.resolve(name + "-" + digest);
    if (findMissing(directory).isEmpty()) {
      return directory;
    }
    Files.createDirectories(directory);
    // A file lock excludes other JVMs, but not other class loaders, which share interned strings.
    synchronized (directory.toString().intern()) {
      try (FileChannel lock = FileChannel.open(directory.resolve(".lock"), CREATE, WRITE)) {
        lock.lock();
        for (Entry entry : findMissing(directory)) {
          extract(entry, directory);
        }
      }
    }
    return directory;
  }

  private List<Entry> findMissing(Path directory) {
    List<Entry> missing = new ArrayList<>();
    // In a new JVM, a File costs much less than a Path.
    File parent = directory.toFile();
    for (Entry entry : entries) {
      if (new File(parent, entry.path()).length() != entry.size()) {
        missing.add(entry);
      }
    }
    return missing;
  }

  private void extract(Entry entry, Path directory) throws IOException {
    Path part = directory.resolve(".part");
    try (InputStream compressed = open(name, entry.path() + ".gz")) {
      if (compressed == null) {
        throw new JackdawException("Jackdaw's jar lacks " + entry.path() + ". Install it again.");
      }
      try (InputStream content = new GZIPInputStream(compressed, BUFFER_BYTES)) {
        Files.copy(content, part, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (entry.path().startsWith("bin/") && !part.toFile().setExecutable(true, false)) {
      throw new IOException("can't make " + entry.path() + " executable");
    }
    Path target = directory.resolve(entry.path());
    Files.createDirectories(target.getParent());
    Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
