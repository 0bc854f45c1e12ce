/*
 * Answers questions with Apache Kafka's StandardAuthorizer. Each line of the input is a new authorizer, an entry of
 * it, or a question. The output has a line with true or false for each question.
 *
 *   authorizer ALLOWS_WITHOUT_ENTRY
 *   entry TOPIC a LITERAL User:ann * READ ALLOW
 *   question User:ann 10.0.0.1 READ TOPIC a
 *   question User:ann 10.0.0.1 READ TOPIC            any topic
 */
import java.io.*;
import java.net.InetAddress;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.security.auth.*;
import org.apache.kafka.metadata.authorizer.*;
import org.apache.kafka.server.authorizer.*;

public class KafkaAuthorizer {
    static StandardAuthorizer authorizer;

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "authorizer" -> authorizer = newAuthorizer(words[1]);
                case "entry" -> authorizer.addAcl(Uuid.randomUuid(), entry(words));
                default -> System.out.println(answer(words));
            }
        }
    }

    static StandardAuthorizer newAuthorizer(String allowsWithoutEntry) {
        StandardAuthorizer made = new StandardAuthorizer();
        made.configure(Map.of(
            "node.id", "1",
            StandardAuthorizer.SUPER_USERS_CONFIG, "User:root",
            StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG, allowsWithoutEntry));
        made.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        made.completeInitialLoad();
        return made;
    }

    static StandardAcl entry(String[] words) {
        return new StandardAcl(ResourceType.valueOf(words[1]), words[2], PatternType.valueOf(words[3]), words[4],
            words[5], AclOperation.valueOf(words[6]), AclPermissionType.valueOf(words[7]));
    }

    static boolean answer(String[] words) throws Exception {
        String[] principal = words[1].split(":", 2);
        AuthorizableRequestContext client = client(new KafkaPrincipal(principal[0], principal[1]), InetAddress.getByName(words[2]));
        AclOperation operation = AclOperation.valueOf(words[3]);
        ResourceType type = ResourceType.valueOf(words[4]);
        if (words.length == 5)
            return authorizer.authorizeByResourceType(client, operation, type) == AuthorizationResult.ALLOWED;
        ResourcePattern resource = new ResourcePattern(type, words[5], PatternType.LITERAL);
        Action action = new Action(operation, resource, 1, false, false);
        return authorizer.authorize(client, List.of(action)).get(0) == AuthorizationResult.ALLOWED;
    }

    static AuthorizableRequestContext client(KafkaPrincipal principal, InetAddress address) {
        return new AuthorizableRequestContext() {
            public String listenerName() { return "PLAINTEXT"; }
            public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
            public KafkaPrincipal principal() { return principal; }
            public InetAddress clientAddress() { return address; }
            public int requestType() { return 0; }
            public int requestVersion() { return 0; }
            public String clientId() { return ""; }
            public int correlationId() { return 0; }
        };
    }
}
