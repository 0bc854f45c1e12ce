package jackdaw;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A running {@code jackdaw start --attached}. It ends when its standard input closes, which the
 * operating system does however the JVM ends. There is no shutdown hook, because other hooks (such
 * as Spring's) still need the cluster to close their clients.
 */
final class ClusterProcess implements AutoCloseable {
  /** The first line has no ID. */
  private static final long INTRODUCTION_ID = 0;

  private static final int EXIT_TIMEOUT_SECONDS = 10;

  private static final String WARNING_PREFIX = "jackdaw: warning: ";

  /** The warnings about ignored settings that this JVM has printed. */
  private static final Set<Object> WARNED = ConcurrentHashMap.newKeySet();

  private final Process process;
  private final StringBuffer errorOutput = new StringBuffer();
  private final Thread errorReader;
  private final Map<String, Object> introduction;

  // Not futures: a ForkJoinPool starts another test while one waits for a future.
  private final Map<Long, BlockingQueue<Map<String, Object>>> pending = new HashMap<>();
  private long lastId = INTRODUCTION_ID;
  private String endReason;

  ClusterProcess(List<String> options) {
    List<String> arguments = new ArrayList<>(List.of("start", "--attached"));
    arguments.addAll(options);
    try {
      process = Launcher.prepare(arguments).start();
    } catch (IOException e) {
      throw new JackdawException("Jackdaw didn't start: " + e.getMessage(), e);
    }
    BlockingQueue<Map<String, Object>> firstLine = new ArrayBlockingQueue<>(1);
    pending.put(INTRODUCTION_ID, firstLine);
    errorReader = startDaemon("jackdaw-stderr", this::readErrors);
    startDaemon("jackdaw-stdout", this::readResponses);
    try {
      introduction = await(firstLine);
    } catch (JackdawException e) {
      close();
      throw new JackdawException("Jackdaw didn't start: " + e.getMessage(), e.getCause());
    }
    for (Object warning : (List<?>) introduction.getOrDefault("warnings", List.of())) {
      if (WARNED.add(warning)) {
        System.err.println(WARNING_PREFIX + warning);
      }
    }
  }

  Map<String, Object> introduction() {
    return introduction;
  }

  synchronized boolean isRunning() {
    return endReason == null;
  }

  /** Sends a command and waits for its response. Several threads may do so at once. */
  Map<String, Object> call(String command, Map<String, Object> options) {
    BlockingQueue<Map<String, Object>> response = new ArrayBlockingQueue<>(1);
    Map<String, Object> request = new HashMap<>(options);
    request.put("command", command);
    synchronized (this) {
      if (endReason != null) {
        throw new JackdawException(endReason);
      }
      request.put("id", ++lastId);
      pending.put(lastId, response);
    }
    byte[] line = (Json.format(request) + "\n").getBytes(UTF_8);
    OutputStream input = process.getOutputStream();
    try {
      synchronized (input) {
        input.write(line);
        input.flush();
      }
    } catch (IOException expected) {
      // The process has ended, and readResponses reports why.
    }
    return await(response);
  }

  private static Map<String, Object> await(BlockingQueue<Map<String, Object>> queue) {
    try {
      Map<String, Object> response = queue.take();
      if (response.get("error") instanceof String error) {
        throw new JackdawException(error, (String) response.get("code"), null);
      }
      return response;
    } catch (InterruptedException e) {
      throw JackdawException.interrupted(e);
    }
  }

  private void readResponses() {
    String reason = "The cluster has exited";
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        deliver(Json.parseObject(line));
      }
      errorReader.join(TimeUnit.SECONDS.toMillis(EXIT_TIMEOUT_SECONDS));
      String message = errorOutput.toString().strip().replaceFirst("^jackdaw start: ", "");
      reason = message.isEmpty() ? reason + " with code " + process.waitFor() : message;
    } catch (IOException | InterruptedException | JackdawException e) {
      reason = "Can't read Jackdaw's output: " + e.getMessage();
    } finally {
      failPending(reason);
    }
  }

  private synchronized void deliver(Map<String, Object> response) {
    BlockingQueue<Map<String, Object>> queue =
        pending.remove((Long) response.getOrDefault("id", INTRODUCTION_ID));
    if (queue != null) {
      queue.add(response);
    }
  }

  private synchronized void failPending(String reason) {
    if (endReason == null) {
      endReason = reason;
    }
    for (BlockingQueue<Map<String, Object>> queue : pending.values()) {
      queue.add(Map.of("error", endReason));
    }
    pending.clear();
  }

  private void readErrors() {
    try (BufferedReader errors = process.errorReader(UTF_8)) {
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        if (!line.startsWith(WARNING_PREFIX)) {
          errorOutput.append(line).append('\n');
        }
      }
    } catch (IOException e) {
      errorOutput.append(e);
    }
  }

  private static Thread startDaemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  @Override
  public void close() {
    failPending("The cluster is closed");
    // A test that timed out leaves its thread interrupted, but its files should still be deleted.
    boolean interrupted = Thread.interrupted();
    try {
      process.getOutputStream().close();
      process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (IOException expected) {
      // The process has already ended.
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      // The brokers notice this, and clean up by themselves.
      process.destroyForcibly();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
