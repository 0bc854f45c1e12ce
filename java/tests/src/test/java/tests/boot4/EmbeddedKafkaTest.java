package tests.boot4;

import org.springframework.kafka.test.context.EmbeddedKafka;
import tests.EmbeddedKafkaContract;

@EmbeddedKafka(
    adminTimeout = 60,
    count = 2,
    partitions = 3,
    topics = "orders",
    brokerProperties = "log.retention.ms=7200000")
class EmbeddedKafkaTest extends EmbeddedKafkaContract {}
