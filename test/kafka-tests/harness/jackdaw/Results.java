package jackdaw;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/** Writes one line for each test to results.tsv, and ends tests that take too long. */
final class Results implements TestExecutionListener {
    static final Path FILE = Worker.OUT.resolve("results.tsv");

    private static final long TIMEOUT_MS = Long.getLong("timeout") * 1000;
    private static final long CHECK_INTERVAL_MS = 5000;

    /** How long a test may ignore interrupts before its worker is restarted. */
    private static final long GRACE_MS = 60_000;

    /** Tells the runner to start this worker again. */
    private static final int EXIT_HUNG = 75;

    private static final int REASON_LENGTH_MAX = 400;

    private record Running(Thread thread, long startedAt) {}

    private final Map<String, Running> running = new ConcurrentHashMap<>();

    Results() {
        var check =
                new TimerTask() {
                    @Override
                    public void run() {
                        running.forEach(Results.this::interruptIfLate);
                    }
                };
        // Kafka's check for leaked threads ignores names that start with "junit-".
        new Timer("junit-watchdog", true).schedule(check, CHECK_INTERVAL_MS, CHECK_INTERVAL_MS);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getParentId().isEmpty()) return;
        String name = Selection.formatName(test.getUniqueIdObject());
        Node.logDirectory = Worker.OUT.resolve("logs").resolve(name);
        if (test.isTest())
            running.put(name, new Running(Thread.currentThread(), System.currentTimeMillis()));
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        if (!reason.startsWith(Selection.NOT_APPLICABLE)) return;
        String name = Selection.formatName(test.getUniqueIdObject());
        record(name, "n/a", 0, reason.substring(Selection.NOT_APPLICABLE.length()));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable error = result.getThrowable().orElse(null);
        if (!test.isTest() && error == null) return;
        String name = Selection.formatName(test.getUniqueIdObject());
        Running run = running.remove(name);
        // The interrupt of a late test must not hit the next one.
        Thread.interrupted();
        long tookMs = run == null ? 0 : System.currentTimeMillis() - run.startedAt;
        if (error == null) record(name, "pass", tookMs, "");
        else recordFailure(name, tookMs, error);
    }

    void recordFailure(String name, long tookMs, Throwable error) {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        append(Worker.OUT.resolve(name + ".txt"), trace.toString());
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof CannotApply || cause instanceof TestAbortedException) {
                record(name, "n/a", tookMs, "" + cause.getMessage());
                return;
            }
        }
        record(name, "fail", tookMs, (tookMs > TIMEOUT_MS ? "timed out: " : "") + error);
    }

    private void interruptIfLate(String name, Running test) {
        long tookMs = System.currentTimeMillis() - test.startedAt;
        long lateMs = tookMs - TIMEOUT_MS;
        if (lateMs < 0) return;
        if (lateMs < CHECK_INTERVAL_MS) {
            String stack = Arrays.toString(test.thread.getStackTrace()).replace(", ", "\n");
            append(Worker.OUT.resolve(name + ".txt"), "Timed out at:\n" + stack + "\n");
        }
        test.thread.interrupt();
        if (lateMs < GRACE_MS) return;
        record(name, "fail", tookMs, "timed out, and ignores interrupts");
        Node.killAll();
        // Kafka's shutdown hooks could wait for the test that hangs.
        Runtime.getRuntime().halt(EXIT_HUNG);
    }

    private static void record(String name, String verdict, long tookMs, String reason) {
        String oneLine = reason.replaceAll("\\s+", " ");
        String shortened = oneLine.substring(0, Math.min(REASON_LENGTH_MAX, oneLine.length()));
        append(FILE, String.join("\t", name, verdict, "" + tookMs / 100 / 10.0, shortened) + "\n");
    }

    private static void append(Path file, String text) {
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
