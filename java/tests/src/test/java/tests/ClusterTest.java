package tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static tests.Runs.listValues;

import jackdaw.ActiveFault;
import jackdaw.Jackdaw;
import jackdaw.JackdawException;
import jackdaw.KafkaRecord;
import jackdaw.NetworkFault;
import jackdaw.NewRecord;
import jackdaw.RequestFault;
import jackdaw.Topic;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterTest {
  @Test
  void takenPortIsAnError() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      int port = server.getLocalPort();
      assertThatThrownBy(() -> Jackdaw.builder().port(port).start())
          .hasMessageContaining("start: port " + port + " is in use");
      assertThatThrownBy(() -> Jackdaw.builder().registryPort(port).start())
          .hasMessageContaining("registry's port " + port + " is in use");
    }
  }

  @Test
  void ignoredSettingIsReportedOnce() {
    PrintStream original = System.err;
    var printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed));
    try {
      Jackdaw.builder().config("KAFKA_NUM_PARTITIONS", 3).start().close();
      Jackdaw.builder().config("KAFKA_NUM_PARTITIONS", 3).start().close();
    } finally {
      System.setErr(original);
    }
    assertThat(printed.toString()).containsOnlyOnce("did you mean num.partitions?");
  }

  @Test
  void recordsComeBackAsWritten() {
    try (Jackdaw kafka = Jackdaw.builder().topics(Topic.named("orders").partitions(2)).start()) {
      String text = "\"ä\" \\ \n\t\u0001 \u2028 🐦".repeat(10_000);
      byte[] bytes = {(byte) 0xff, 0};
      var waiting = CompletableFuture.supplyAsync(() -> kafka.records("orders", 3, Runs.TIMEOUT));
      kafka.produce(
          "orders",
          NewRecord.of(text).header("a", "1").header("b", (String) null).partition(1),
          NewRecord.of(bytes)
              .key(bytes)
              .header("c", "text")
              .header("7", "x")
              .header("c", bytes)
              .timestamp(Instant.ofEpochMilli(5))
              .partition(1),
          NewRecord.tombstone("gone").partition(1));

      List<KafkaRecord> records = waiting.join();
      assertThat(records.get(0).value()).isEqualTo(text);
      assertThat(records.get(0).headers()).containsEntry("a", "1").containsEntry("b", null);
      assertThat(records.get(1).keyBytes()).isEqualTo(bytes);
      assertThat(records.get(1).valueBytes()).isEqualTo(bytes);
      assertThat(records.get(1).headerBytes("c")).isEqualTo(bytes);
      assertThat(records.get(1).headers().keySet()).containsExactly("c", "7");
      assertThat(records.get(1).headerValues("c")).hasSize(2).startsWith("text");
      assertThat(records.get(1).headerValueBytes("c").get(1)).isEqualTo(bytes);
      assertThat(records.get(0).headerBytes("a")).containsExactly('1');
      assertThat(records.get(0).headerBytes("b")).isNull();
      assertThat(records.get(1).timestamp()).isEqualTo(Instant.ofEpochMilli(5));
      assertThat(records.get(2)).hasToString("orders-1@2 gone: null");
      assertThatThrownBy(() -> kafka.createTopic("orders"))
          .isInstanceOfSatisfying(
              JackdawException.class, e -> assertThat(e.code()).contains("TOPIC_ALREADY_EXISTS"));
    }
  }

  @Test
  void recordsAndTopicsAreValues() {
    NewRecord order = NewRecord.of("7").key("anna").header("trace", "1");
    assertThat(order)
        .isEqualTo(NewRecord.of("7").header("trace", "1").key("anna"))
        .hasSameHashCodeAs(NewRecord.of("7").header("trace", "1").key("anna"))
        .isNotEqualTo(order.header("trace", "1"));
    assertThat(order.toString()).contains("anna", "7", "trace");
    Topic orders = Topic.named("orders").partitions(3);
    assertThat(orders)
        .isEqualTo(Topic.named("orders").partitions(3))
        .hasSameHashCodeAs(Topic.named("orders").partitions(3))
        .isNotEqualTo(Topic.named("other").partitions(3))
        .isNotEqualTo(orders.config("retention.ms", 1));
    assertThat(orders.toString()).contains("orders", "3");
  }

  @Test
  void rollbackUndoesRecordsFaultsAndCrashes() {
    try (Jackdaw kafka =
        Jackdaw.builder().brokers(3).topics(Topic.named("orders").replicas(3)).start()) {
      kafka.produce("orders", "seed");
      kafka.checkpoint();
      kafka.produce("orders", "undone");
      ActiveFault fault = kafka.fail(RequestFault.on("Produce").error("INVALID_RECORD").times(9));
      assertThatThrownBy(() -> kafka.produce("orders", "x")).isInstanceOf(JackdawException.class);
      assertThat(fault.hits()).isEqualTo(1);
      kafka.fail(NetworkFault.latency(Duration.ofMillis(1))).close();
      kafka.killBroker(2);
      kafka.pauseBroker(3);

      kafka.rollback();

      kafka.produce("orders", "next");
      assertThat(listValues(kafka.records("orders", 2, Runs.TIMEOUT)))
          .containsExactly("seed", "next");
    }
  }

  @Test
  void everyFaultReachesBrokerZero() {
    List<NetworkFault> faults =
        List.of(
            NetworkFault.cutOff(0),
            NetworkFault.isolate(0),
            NetworkFault.latency(Duration.ofMillis(1), 0));
    try (Jackdaw kafka = Jackdaw.builder().config("node.id", "0").start()) {
      faults.forEach(fault -> kafka.fail(fault).close());
      kafka.pauseBroker(0);
      kafka.resumeBroker(0);
      kafka.stopBroker(0);
      kafka.startBroker(0);
      kafka.killBroker(0);
      kafka.startBroker(0);
      kafka.produce("orders", "next");
      assertThat(listValues(kafka.records("orders"))).containsExactly("next");
    }
    // Only a cluster without broker 0 shows that the ID isn't dropped as an unset one.
    try (Jackdaw kafka = Jackdaw.start()) {
      for (NetworkFault fault : faults) {
        assertThatThrownBy(() -> kafka.fail(fault)).hasMessageContaining("there is no broker 0");
      }
    }
  }

  @Test
  void revertUndoesRecordsFaultsAndCrashesButKeepsOffsets() {
    try (Jackdaw kafka = Jackdaw.start()) {
      kafka.produce("orders", "seed");
      kafka.checkpoint();
      kafka.produce("orders", "undone");
      kafka.killBroker(1);

      kafka.revert();

      kafka.produce("orders", "next");
      List<KafkaRecord> records = kafka.records("orders");
      assertThat(listValues(records)).containsExactly("seed", "next");
      assertThat(records.get(1).offset()).isGreaterThan(1);
    }
  }

  @Test
  void idempotentProducerWritesOnceDespiteHoldDisconnectAndDroppedResponse() throws Exception {
    try (Jackdaw kafka = Jackdaw.builder().topics("orders").start()) {
      Map<String, Object> properties = new HashMap<>(kafka.clientProperties());
      properties.put("client.id", "billing");
      StringSerializer text = new StringSerializer();
      try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties, text, text)) {
        ActiveFault hold = kafka.fail(RequestFault.on("Produce").hold().topic("orders"));
        Future<?> sent = producer.send(new ProducerRecord<>("orders", "once"));
        await().atMost(Runs.TIMEOUT).until(() -> hold.held() == 1);
        assertThat(kafka.disconnectClient("billing")).isPositive();
        assertThat(kafka.records("orders")).isEmpty();

        ActiveFault drop = kafka.fail(RequestFault.on("Produce").dropResponse());
        hold.close();
        sent.get();
        assertThat(drop.hits()).isEqualTo(1);
      }
      assertThat(listValues(kafka.records("orders"))).containsExactly("once");
    }
  }

  @Test
  void secureClusterAcceptsKafkasClientAndDecodesSchemas(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("my topics.yaml"), "topics:\n  orders: {}\n");
    try (Jackdaw kafka = Jackdaw.builder().secure().apply(file).start()) {
      Map<String, Object> properties = kafka.clientProperties();
      assertThat(properties).containsEntry("security.protocol", "SASL_SSL");
      try (Admin admin = Admin.create(properties)) {
        assertThat(admin.listTopics().names().get()).contains("orders");
      }

      HttpRequest register =
          HttpRequest.newBuilder(
                  URI.create(kafka.schemaRegistryUrl() + "/subjects/orders-value/versions"))
              .version(HttpClient.Version.HTTP_1_1)
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"int\\\"\"}"))
              .build();
      assertThat(HttpClient.newHttpClient().send(register, BodyHandlers.ofString()).body())
          .contains("\"id\":1");
      byte[] avro = ByteBuffer.allocate(6).put((byte) 0).putInt(1).put((byte) 14).array();
      kafka.produce("orders", NewRecord.of(avro));
      assertThat(kafka.records("orders").get(0).value()).isEqualTo("7");
    }
  }

  @Test
  void failedStartReportsJackdawsMessage() {
    assertThatThrownBy(() -> Jackdaw.builder().config("num.partitions", "many").start())
        .isInstanceOf(JackdawException.class)
        .hasMessageContaining("num.partitions");
  }

  @Test
  void closeDeletesTheFilesEvenOnAnInterruptedThread() {
    Jackdaw kafka = Jackdaw.start();
    Thread.currentThread().interrupt();
    kafka.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(kafka.home()).doesNotExist();
    assertThatThrownBy(kafka::checkpoint).hasMessage("The cluster is closed");
  }
}
