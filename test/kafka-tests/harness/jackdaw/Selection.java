package jackdaw;

import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.jupiter.api.TestTemplate;
import org.junit.platform.engine.UniqueId;

/** Chooses the tests of a class. A name is CLASS, CLASS#METHOD, or CLASS#METHOD[N] for one run. */
public final class Selection implements ExecutionCondition {
    /** Precedes the reason of a test that is skipped because it's listed as not applicable. */
    static final String NOT_APPLICABLE = "not applicable: ";

    private static final Set<String> WANTED =
            readList(Path.of(System.getProperty("list"))).keySet();
    private static final Map<String, String> EXCLUDED =
            readList(Path.of(System.getProperty("excluded")));
    private static final Set<String> FINISHED = readList(Results.FILE).keySet();

    static List<String> listClasses() {
        return WANTED.stream().map(name -> name.split("#")[0]).distinct().toList();
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isEmpty()) return enabled("a class");
        String name = formatName(UniqueId.parse(context.getUniqueId()));
        Method method = context.getRequiredTestMethod();
        if (hasClusterTests(context.getRequiredTestClass()) && !isClusterTest(method))
            return disabled("has no cluster");
        if (FINISHED.contains(name)) return disabled("has a result");
        if (WANTED.stream().noneMatch(wanted -> covers(wanted, name) || covers(name, wanted)))
            return disabled("not listed");
        // Each run of a method counts, so a method is only excluded once its runs are known.
        if (!name.endsWith("]") && AnnotationSupport.isAnnotated(method, TestTemplate.class))
            return enabled("has runs");
        return EXCLUDED.entrySet().stream()
                .filter(entry -> covers(entry.getKey(), name))
                .map(entry -> disabled(NOT_APPLICABLE + entry.getValue()))
                .findFirst()
                .orElse(enabled("listed"));
    }

    static String formatName(UniqueId id) {
        var name = new StringBuilder();
        for (var segment : id.getSegments().subList(1, id.getSegments().size())) {
            String value =
                    segment.getValue().replace("org.apache.kafka.", "").replaceAll("\\(.*", "");
            if (value.startsWith("#")) name.append("[").append(value.substring(1)).append("]");
            else name.append(name.isEmpty() ? "" : "#").append(value);
        }
        return name.toString();
    }

    private static boolean hasClusterTests(Class<?> type) {
        return Stream.of(type.getMethods(), type.getDeclaredMethods())
                .flatMap(Arrays::stream)
                .anyMatch(Selection::isClusterTest);
    }

    /** ClusterTest, ClusterTests or ClusterTemplate. */
    private static boolean isClusterTest(Method method) {
        return Arrays.stream(method.getAnnotations())
                .anyMatch(
                        annotation ->
                                annotation
                                        .annotationType()
                                        .getSimpleName()
                                        .startsWith("ClusterTe"));
    }

    private static boolean covers(String whole, String part) {
        return part.equals(whole) || part.startsWith(whole + "#") || part.startsWith(whole + "[");
    }

    /** Maps each name to the rest of its line, in the order of the file. */
    private static Map<String, String> readList(Path file) {
        var entries = new LinkedHashMap<String, String>();
        try {
            for (String line : Files.readAllLines(file)) {
                if (line.isBlank() || line.startsWith("#")) continue;
                String[] columns = line.split("\t", 2);
                entries.put(columns[0], columns.length > 1 ? columns[1] : "");
            }
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        return entries;
    }
}
