import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.*;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Consumed;
import org.springframework.context.annotation.*;
import org.springframework.kafka.annotation.*;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.*;
import org.springframework.kafka.listener.*;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * A real framework fails on each record, before and after a first redrive, and succeeds after a
 * second one. The Java client then compares the bytes. Arguments: FRAMEWORK BOOTSTRAP JACKDAW WORK.
 */
public class DeadLetters {
  static String bootstrap;
  static volatile boolean isFixed;
  static final AtomicInteger failures = new AtomicInteger();
  static final AtomicInteger successes = new AtomicInteger();
  static final byte[][] samples = {null, {}, {0, -1, -128, 10}, "text".getBytes()};

  static void process() {
    if (isFixed) successes.incrementAndGet();
    else {
      failures.incrementAndGet();
      throw new IllegalStateException("database is down");
    }
  }

  public static void main(String[] args) {
    try {
      bootstrap = args[1];
      run(args[0], args[2], Path.of(args[3]));
    } catch (Throwable error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  static void run(String topic, String jackdaw, Path work) throws Exception {
    boolean isShare = topic.equals("share");
    String letters = isShare ? "dlq.share" : topic + "-dlt";
    var admin = Admin.create(settings());
    var configs = isShare ? Map.of("errors.deadletterqueue.group.enable", "true") : Map.<String, String>of();
    admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1), new NewTopic(letters, 3, (short) 1).configs(configs))).all().get();
    int count = 0;
    try (var producer = new KafkaProducer<byte[], byte[]>(settings())) {
      for (var key : samples) for (var value : samples) {
        // Each key is in several partitions, so no hash of it can find the right one.
        var record = new ProducerRecord<>(topic, count++ % 3, key, value);
        for (var header : samples) record.headers().add("repeated", header);
        record.headers().add("traceparent", ("00-" + count).getBytes());
        producer.send(record).get();
      }
    }
    var written = describe(read(topic));
    switch (topic) {
      case "recoverer" -> startRecoverer(topic);
      case "retryable" -> new AnnotationConfigApplicationContext(Retryable.class);
      case "connect" -> startConnect(topic, letters, work);
      case "streams" -> startStreams(topic, letters, work);
      default -> startShareGroup(admin, topic, letters);
    }
    int total = count;
    int attempts = topic.startsWith("re") ? 3 : 1;
    var expected = new ArrayList<>(written);
    for (int round = 1; round <= 2; round++) {
      int due = round * total;
      await(() -> read(letters).size() >= due);
      expectEqual("attempts in round " + round, due * attempts, failures.get());
      if (round == 1) {
        var first = read(letters).get(0);
        System.out.println(Arrays.stream(first.headers().toArray()).map(header -> header.key()).toList());
      }
      isFixed = round == 2;
      redrive(jackdaw, letters);
      redrive(jackdaw, letters, "--execute");
      expected.addAll(written);
    }
    await(() -> successes.get() >= total);
    redrive(jackdaw, letters, "--execute");
    var returned = read(topic);
    Collections.sort(expected);
    expectEqual("records", expected, describe(returned));
    var counts = returned.stream().map(record -> record.headers().lastHeader("jackdaw.redrive.count"));
    expectEqual("second redrives", (long) total, counts.filter(header -> header != null && header.value()[0] == '2').count());
    expectEqual("successes", total, successes.get());
    System.out.println(total + " records came back twice, unchanged");
  }

  static void redrive(String jackdaw, String... words) throws Exception {
    var command = new ArrayList<>(List.of(jackdaw, "redrive", "--bootstrap-server", bootstrap));
    command.addAll(List.of(words));
    expectEqual("exit code", 0, new ProcessBuilder(command).inheritIO().start().waitFor());
  }

  static void startRecoverer(String topic) {
    var properties = new ContainerProperties(topic);
    properties.setGroupId(topic);
    properties.setPollTimeout(100);
    properties.setMessageListener((MessageListener<byte[], byte[]>) record -> process());
    var container = new KafkaMessageListenerContainer<>(new DefaultKafkaConsumerFactory<>(settings()), properties);
    var template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(settings()));
    container.setCommonErrorHandler(new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 2)));
    container.start();
  }

  @Configuration
  @EnableKafka
  public static class Retryable {
    @Bean KafkaAdmin admin() { return new KafkaAdmin(settings()); }
    @Bean ThreadPoolTaskScheduler scheduler() { return new ThreadPoolTaskScheduler(); }
    @Bean KafkaTemplate<byte[], byte[]> kafkaTemplate() { return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(settings())); }
    @Bean Listener listener() { return new Listener(); }

    @Bean
    ConcurrentKafkaListenerContainerFactory<byte[], byte[]> kafkaListenerContainerFactory() {
      var factory = new ConcurrentKafkaListenerContainerFactory<byte[], byte[]>();
      factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(settings()));
      factory.getContainerProperties().setPollTimeout(100);
      return factory;
    }
  }

  public static class Listener {
    @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 20, multiplier = 2), numPartitions = "3", autoStartDltHandler = "false")
    @KafkaListener(topics = "retryable", groupId = "retryable")
    public void listen(ConsumerRecord<byte[], byte[]> record) { process(); }
  }

  static void startConnect(String topic, String letters, Path work) throws Exception {
    var worker = Files.write(work.resolve("worker.properties"), List.of(
        "bootstrap.servers=" + bootstrap,
        "listeners=http://127.0.0.1:0",
        "plugin.discovery=service_load",
        "offset.storage.file.filename=" + work.resolve("offsets"),
        "key.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
        "value.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
        "header.converter=org.apache.kafka.connect.converters.ByteArrayConverter"));
    var connector = Files.write(work.resolve("sink.properties"), List.of(
        "name=sink",
        "connector.class=" + Sink.class.getName(),
        "topics=" + topic,
        "transforms=check",
        "transforms.check.type=" + Check.class.getName(),
        "errors.tolerance=all",
        "errors.deadletterqueue.topic.name=" + letters,
        "errors.deadletterqueue.context.headers.enable=true"));
    new Thread(() -> ConnectStandalone.main(new String[] {worker.toString(), connector.toString()})).start();
  }

  public static class Check implements Transformation<SinkRecord> {
    public SinkRecord apply(SinkRecord record) { process(); return record; }
    public ConfigDef config() { return new ConfigDef(); }
    public void configure(Map<String, ?> configs) {}
    public void close() {}
  }

  public static class Sink extends SinkConnector {
    public String version() { return "1"; }
    public void start(Map<String, String> configs) {}
    public Class<? extends Task> taskClass() { return Discard.class; }
    public List<Map<String, String>> taskConfigs(int max) { return List.of(Map.of()); }
    public void stop() {}
    public ConfigDef config() { return new ConfigDef(); }
  }

  public static class Discard extends SinkTask {
    public String version() { return "1"; }
    public void start(Map<String, String> configs) {}
    public void put(Collection<SinkRecord> records) {}
    public void stop() {}
  }

  static void startStreams(String topic, String letters, Path work) {
    var builder = new StreamsBuilder();
    builder.stream(topic, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())).foreach((key, value) -> process());
    var properties = new Properties();
    properties.putAll(Map.of(
        "bootstrap.servers", bootstrap,
        "application.id", topic,
        "state.dir", work.resolve("state").toString(),
        "errors.dead.letter.queue.topic.name", letters,
        "processing.exception.handler", "org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler"));
    new KafkaStreams(builder.build(), properties).start();
  }

  /** The dead letters have the default form, without a key or a value. */
  static void startShareGroup(Admin admin, String topic, String letters) throws Exception {
    var changes = Map.of("share.auto.offset.reset", "earliest", "errors.deadletterqueue.topic.name", letters).entrySet().stream()
        .map(entry -> new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET)).toList();
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), changes)).all().get();
    new Thread(() -> {
      var consumer = new KafkaShareConsumer<>(
          Map.of("bootstrap.servers", bootstrap, "group.id", topic, "share.acknowledgement.mode", "explicit"),
          new ByteArrayDeserializer(), new ByteArrayDeserializer());
      consumer.subscribe(List.of(topic));
      while (true) for (var record : consumer.poll(Duration.ofMillis(100))) {
        try {
          process();
          consumer.acknowledge(record);
        } catch (IllegalStateException error) {
          consumer.acknowledge(record, AcknowledgeType.REJECT);
        }
      }
    }).start();
  }

  static Map<String, Object> settings() {
    return new HashMap<>(Map.of(
        "bootstrap.servers", bootstrap,
        "auto.offset.reset", "earliest",
        "isolation.level", "read_committed",
        "fetch.max.wait.ms", 20,
        "key.serializer", ByteArraySerializer.class,
        "value.serializer", ByteArraySerializer.class,
        "key.deserializer", ByteArrayDeserializer.class,
        "value.deserializer", ByteArrayDeserializer.class));
  }

  static List<ConsumerRecord<byte[], byte[]>> read(String topic) {
    var records = new ArrayList<ConsumerRecord<byte[], byte[]>>();
    try (var consumer = new KafkaConsumer<byte[], byte[]>(settings())) {
      var partitions = List.of(0, 1, 2).stream().map(index -> new TopicPartition(topic, index)).toList();
      consumer.assign(partitions);
      var ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }

  /** Everything about each record but its offset, its time and the two headers of a redrive. */
  static List<String> describe(List<ConsumerRecord<byte[], byte[]>> records) {
    return records.stream().map(record -> record.partition() + " " + Arrays.toString(record.key()) + " " + Arrays.toString(record.value()) + " "
        + Arrays.stream(record.headers().toArray()).filter(header -> !header.key().startsWith("jackdaw.redrive."))
            .map(header -> header.key() + "=" + Arrays.toString(header.value())).toList()).sorted().toList();
  }

  static void await(BooleanSupplier condition) throws Exception {
    for (long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2); !condition.getAsBoolean(); Thread.sleep(200)) {
      if (System.nanoTime() > end) throw new AssertionError("gave up after " + failures + " failures and " + successes + " successes");
    }
  }

  static void expectEqual(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) throw new AssertionError(what + ": expected " + expected + ", got " + actual);
  }
}
