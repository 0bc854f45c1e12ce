package jackdaw;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the test classes of a list, one after the other. Kafka's tests set JVM-wide state, such as
 * the login file and stdout, so classes only run side by side in separate workers.
 */
public final class Worker {
    static final int ID = Integer.getInteger("worker");
    static final int COUNT = Integer.getInteger("workers");
    static final Path OUT = Path.of(System.getProperty("out"));

    /** Has a file for each class that a worker has taken, with that worker's id until it's done. */
    private static final Path CLAIMS = Path.of(System.getProperty("claims"));

    public static void main(String[] args) throws IOException {
        Ports.refuseOthers();
        Rewrites.install();
        Runtime.getRuntime().addShutdownHook(new Thread(Node::killAll));
        var results = new Results();
        for (String name : Selection.listClasses()) {
            Path claim = CLAIMS.resolve(name);
            if (!take(claim)) continue;
            run(name, results);
            // Brokers of a test that failed halfway would slow down the rest.
            Node.killAll();
            Files.writeString(claim, "done");
        }
        // Threads that tests left behind would keep the JVM alive.
        Runtime.getRuntime().halt(0);
    }

    /** A worker that was restarted after a test hung resumes its class. */
    private static boolean take(Path claim) throws IOException {
        try {
            Files.writeString(claim, "" + ID, StandardOpenOption.CREATE_NEW);
            return true;
        } catch (FileAlreadyExistsException taken) {
            return Files.readString(claim).equals("" + ID);
        }
    }

    private static void run(String name, Results results) {
        boolean isFullName = name.matches("(kafka|unit|integration)\\..*");
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(
                                DiscoverySelectors.selectClass(
                                        isFullName ? name : "org.apache.kafka." + name))
                        .configurationParameter(
                                "junit.jupiter.extensions.autodetection.enabled", "true")
                        // Some of Kafka's tests look for their parameters in the display name.
                        .configurationParameter(
                                "junit.jupiter.params.displayname.default",
                                "{displayName}.{argumentsWithNames}")
                        .build();
        try {
            LauncherFactory.create().execute(request, results);
        } catch (RuntimeException | LinkageError error) {
            results.recordFailure(name, 0, error);
        }
    }
}
