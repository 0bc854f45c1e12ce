package tests.boot3;

import org.springframework.kafka.test.context.EmbeddedKafka;
import tests.EmbeddedKafkaContract;

@EmbeddedKafka(
    kraft = true,
    adminTimeout = 60,
    count = 2,
    partitions = 3,
    topics = "orders",
    brokerProperties = "log.retention.ms=7200000")
class EmbeddedKafkaTest extends EmbeddedKafkaContract {}
