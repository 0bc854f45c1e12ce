package tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static tests.Runs.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jackdaw.ActiveFault;
import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import jackdaw.Reset;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.kafka.support.TopicPartitionOffset.SeekPosition;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.backoff.FixedBackOff;

/** Listeners that start at the end of the log, and that injected faults make slow to get there. */
@Tag("slow")
class SpringListenersTest {
  private static final Duration DELAY = Duration.ofMillis(800);

  private final Logger logger = (Logger) LoggerFactory.getLogger("jackdaw.SpringListeners");
  private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

  @EnableKafka
  static class Application {
    private final CompletableFuture<String> firstOrder = new CompletableFuture<>();

    @Bean
    CompletableFuture<String> firstOrder() {
      return firstOrder;
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
        Jackdaw kafka, Environment environment) {
      // A consumer sends this request after its assignment, and before it looks up the end offset.
      kafka.fail(RequestFault.on("OffsetFetch").delay(DELAY));
      Map<String, Object> config = new HashMap<>(kafka.clientProperties());
      if (environment.containsProperty("reset")) {
        config.put("auto.offset.reset", environment.getProperty("reset"));
      }
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setConsumerFactory(
          new DefaultKafkaConsumerFactory<>(
              config, StringDeserializer::new, StringDeserializer::new));
      return factory;
    }

    @KafkaListener(topics = "orders", groupId = "billing", properties = "${override:}")
    void bill(String order) {
      firstOrder.complete(order);
    }
  }

  @DirtiesContext
  @JackdawTest(topics = "orders")
  @SpringJUnitConfig(Application.class)
  static class LatestByDefault {
    @Test
    void test(Jackdaw kafka, @Autowired CompletableFuture<String> firstOrder) {
      kafka.produce("orders", "first");
      assertThat(firstOrder).succeedsWithin(Runs.TIMEOUT).isEqualTo("first");
    }
  }

  @TestPropertySource(properties = {"reset=earliest", "override=auto.offset.reset=latest"})
  static class LatestInAnnotation extends LatestByDefault {}

  /** The base of the applications below, which each define one container. */
  static class Orders {
    final CompletableFuture<String> first = new CompletableFuture<>();

    @Autowired Jackdaw kafka;

    DefaultKafkaConsumerFactory<String, String> createFactory(Map<String, Object> overrides) {
      Map<String, Object> config = new HashMap<>(kafka.clientProperties());
      config.put("group.id", "billing");
      // A consumer waits for its last fetch when it closes.
      config.put("fetch.max.wait.ms", 20);
      config.putAll(overrides);
      return new DefaultKafkaConsumerFactory<>(
          config, StringDeserializer::new, StringDeserializer::new);
    }

    ConcurrentMessageListenerContainer<String, String> listen(
        ContainerProperties properties, Map<String, Object> overrides) {
      MessageListener<String, String> listener = order -> first.complete(order.value());
      properties.setMessageListener(listener);
      return new ConcurrentMessageListenerContainer<>(createFactory(overrides), properties);
    }
  }

  @DirtiesContext
  @JackdawTest(topics = "orders")
  @TestPropertySource(properties = "jackdaw.listener-timeout-ms=60000")
  abstract static class Sample {
    @Autowired Jackdaw kafka;
    @Autowired Orders orders;

    void assertFirstOrderArrives() {
      kafka.produce("orders", "first");
      assertThat(orders.first).succeedsWithin(Runs.TIMEOUT).isEqualTo("first");
    }
  }

  @JackdawTest(brokers = 2, topics = "orders")
  @SpringJUnitConfig(OneSlowBroker.Listener.class)
  static class OneSlowBroker extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        // The broker that doesn't lead "orders" has a partition of this topic, and answers at once.
        kafka.createTopic("refunds", 2);
        kafka.fail(RequestFault.on("ListOffsets").topic("orders").delay(DELAY));
        return listen(
            new ContainerProperties("orders", "refunds"), Map.of("enable.auto.commit", true));
      }
    }

    @Test
    void test() {
      assertFirstOrderArrives();
    }
  }

  @SpringJUnitConfig(SeeksToEndInSlowCallback.Listener.class)
  static class SeeksToEndInSlowCallback extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        kafka.fail(RequestFault.on("OffsetCommit").delay(DELAY));
        var properties = new ContainerProperties("orders");
        properties.setConsumerRebalanceListener(
            new ConsumerAwareRebalanceListener() {
              @Override
              public void onPartitionsAssigned(
                  Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
                // While it commits, the consumer has positions that it is about to replace.
                partitions.forEach(consumer::position);
                consumer.commitSync();
                consumer.seekToEnd(partitions);
              }
            });
        return listen(properties, Map.of("auto.offset.reset", "earliest"));
      }
    }

    @Test
    void test() {
      assertFirstOrderArrives();
    }
  }

  @SpringJUnitConfig(AssignedAtEnd.Listener.class)
  static class AssignedAtEnd extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        kafka.fail(RequestFault.on("ListOffsets").delay(DELAY));
        return listen(
            new ContainerProperties(new TopicPartitionOffset("orders", 0, SeekPosition.END)),
            Map.of("auto.offset.reset", "earliest"));
      }
    }

    @Test
    void test() {
      assertFirstOrderArrives();
    }
  }

  @SpringJUnitConfig(Paused.Listener.class)
  static class Paused extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        kafka.fail(RequestFault.on("OffsetFetch").delay(DELAY));
        var container = listen(new ContainerProperties("orders"), Map.of());
        container.pause();
        return container;
      }
    }

    @Test
    void test(@Autowired MessageListenerContainer container) {
      container.resume();
      assertFirstOrderArrives();
    }
  }

  @SpringJUnitConfig(Replies.Listener.class)
  static class Replies extends Sample {
    static class Listener extends Orders {
      @Bean
      ReplyingKafkaTemplate<String, String, String> template() {
        kafka.fail(RequestFault.on("OffsetFetch").delay(DELAY));
        var producers =
            new DefaultKafkaProducerFactory<>(
                kafka.clientProperties(), new StringSerializer(), new StringSerializer());
        var replies =
            new KafkaMessageListenerContainer<>(
                createFactory(Map.of()), new ContainerProperties("orders"));
        return new ReplyingKafkaTemplate<>(producers, replies) {
          @Override
          public void onMessage(List<ConsumerRecord<String, String>> records) {
            first.complete(records.get(0).value());
          }
        };
      }
    }

    @Test
    void test() {
      assertFirstOrderArrives();
    }
  }

  /** Also shows that a heartbeat limit of your own doesn't conflict with Jackdaw's interval. */
  @JackdawTest(topics = "orders", config = "group.consumer.min.heartbeat.interval.ms=1000")
  @SpringJUnitConfig(FetchNeverReturns.Listener.class)
  static class FetchNeverReturns extends Sample {
    static class Listener extends Orders {
      ActiveFault hold;

      @Bean
      MessageListenerContainer container() {
        hold = kafka.fail(RequestFault.on("Fetch").hold());
        return listen(new ContainerProperties("orders"), Map.of());
      }
    }

    @Test
    void test(@Autowired Listener listener) {
      listener.hold.close();
      assertFirstOrderArrives();
    }
  }

  @JackdawTest(topics = "orders", partitions = 2)
  @SpringJUnitConfig(LateMember.Listener.class)
  static class LateMember extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container(@Value("${protocol:classic}") String protocol) {
        kafka.fail(RequestFault.on("FindCoordinator").clientId("till-1").delay(DELAY));
        var properties = new ContainerProperties("orders");
        properties.setClientId("till");
        var container =
            listen(
                properties,
                protocol.equals("classic")
                    ? Map.of("heartbeat.interval.ms", 100)
                    : Map.of("group.protocol", protocol));
        container.setConcurrency(2);
        return container;
      }
    }

    @Test
    void test(@Autowired MessageListenerContainer container) {
      assertThat(container.getAssignmentsByClientId().values())
          .extracting(Collection::size)
          .containsExactly(1, 1);
    }
  }

  @TestPropertySource(properties = "protocol=consumer")
  static class LateMemberWithNewProtocol extends LateMember {}

  /** A test that leaves something behind, and then one that must not notice. */
  @TestMethodOrder(MethodOrderer.MethodName.class)
  abstract static class Leftover extends Sample {
    @Test
    void first() throws Exception {
      leave();
    }

    @Test
    void second() {
      check();
    }

    abstract void leave() throws Exception;

    void check() {
      assertFirstOrderArrives();
    }
  }

  @SpringJUnitConfig(PositionWithoutEpoch.Listener.class)
  static class PositionWithoutEpoch extends Leftover {
    @Autowired MessageListenerContainer container;

    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        var secondRecord = new TopicPartitionOffset("orders", 0, 1L);
        var properties = new ContainerProperties(secondRecord);
        properties.setPollTimeout(100);
        var container = listen(properties, Map.of());
        container.setAutoStartup(false);
        return container;
      }
    }

    @Override
    void leave() {
      kafka.produce("orders", "old");
      container.pause();
      container.start();
    }

    @Override
    void check() {
      kafka.produce("orders", "first");
      container.resume();
      assertThat(orders.first).succeedsWithin(Runs.TIMEOUT).isEqualTo("first");
    }
  }

  @SpringJUnitConfig(RecordInBackOff.Listener.class)
  static class RecordInBackOff extends Leftover {
    @Autowired Listener listener;

    static class Listener extends Orders {
      final CompletableFuture<Void> backingOff = new CompletableFuture<>();

      @Bean
      MessageListenerContainer container() {
        var container = listen(new ContainerProperties("orders"), Map.of());
        MessageListener<String, String> listener =
            order -> {
              switch (order.value()) {
                case "poison" -> throw new IllegalStateException("poison");
                case "first" -> first.complete("first");
                default -> {}
              }
            };
        container.setupMessageListener(listener);
        var handler = new DefaultErrorHandler(new FixedBackOff(DELAY.toMillis(), 1));
        handler.setRetryListeners((order, failure, attempt) -> backingOff.complete(null));
        container.setCommonErrorHandler(handler);
        return container;
      }
    }

    @Override
    void leave() {
      kafka.produce("orders", "old");
      kafka.produce("orders", "poison");
      assertThat(listener.backingOff).succeedsWithin(Runs.TIMEOUT);
    }
  }

  @JackdawTest(topics = "orders", config = "auto.create.topics.enable=false")
  @SpringJUnitConfig(DeletedTopic.Listener.class)
  static class DeletedTopic extends Leftover {
    @Autowired MessageListenerContainer container;

    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        return listen(new ContainerProperties("orders"), Map.of("metadata.max.age.ms", 100));
      }
    }

    @Override
    void leave() throws Exception {
      try (Admin admin = Admin.create(new HashMap<>(kafka.clientProperties()))) {
        admin.deleteTopics(List.of("orders")).all().get();
      }
      await().atMost(Runs.TIMEOUT).until(() -> container.getAssignedPartitions().isEmpty());
    }
  }

  @JackdawTest(topics = "orders", partitions = 2)
  @SpringJUnitConfig(DepartedMember.Listener.class)
  static class DepartedMember extends Leftover {
    @Autowired ConcurrentMessageListenerContainer<String, String> container;

    static class Listener extends Orders {
      @Bean
      ConcurrentMessageListenerContainer<String, String> container() {
        var container =
            listen(new ContainerProperties("orders"), Map.of("heartbeat.interval.ms", 1000));
        container.setConcurrency(2);
        return container;
      }
    }

    @Override
    void leave() {
      container.getContainers().get(1).stop();
    }

    @Override
    void check() {
      assertThat(container.getContainers().get(0).getAssignedPartitions()).hasSize(2);
    }
  }

  @DirtiesContext
  @JackdawTest(topics = "orders", reset = Reset.REVERT)
  @SpringJUnitConfig(Reverted.Listener.class)
  static class Reverted {
    static class Listener extends Orders {
      final BlockingQueue<ConsumerRecord<String, String>> received = new LinkedBlockingQueue<>();

      @Bean
      MessageListenerContainer container() {
        var container = listen(new ContainerProperties("orders"), Map.of());
        container.setupMessageListener((MessageListener<String, String>) received::add);
        return container;
      }
    }

    @RepeatedTest(3)
    void test(Jackdaw kafka, @Autowired Listener listener, RepetitionInfo repetition)
        throws InterruptedException {
      int number = repetition.getCurrentRepetition();
      kafka.produce("orders", "order " + number);
      var order = listener.received.poll(Runs.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(order.value()).isEqualTo("order " + number);
      assertThat(order.offset()).isGreaterThanOrEqualTo(number - 1);
      assertThat(kafka.records("orders")).hasSize(1);
    }
  }

  @TestPropertySource(properties = "jackdaw.listener-timeout-ms=50")
  @SpringJUnitConfig(NeverAssigned.Listener.class)
  static class NeverAssigned extends Sample {
    static class Listener extends Orders {
      @Bean
      MessageListenerContainer container() {
        return listen(new ContainerProperties(Pattern.compile("nothing")), Map.of());
      }
    }

    @RepeatedTest(2)
    void test() {}
  }

  @SpringJUnitConfig(HiddenConsumer.Listener.class)
  static class HiddenConsumer extends Sample {
    static class Listener extends Orders {
      @Bean
      @SuppressWarnings("unchecked")
      MessageListenerContainer container() {
        kafka.fail(RequestFault.on("JoinGroup").delay(Duration.ofMillis(300)));
        var factory = createFactory(Map.of());
        factory.addPostProcessor(
            consumer ->
                (Consumer<String, String>)
                    Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Consumer.class},
                        (proxy, method, arguments) ->
                            ReflectionUtils.invokeMethod(method, consumer, arguments)));
        var properties = new ContainerProperties("orders");
        properties.setMessageListener((MessageListener<String, String>) order -> {});
        return new KafkaMessageListenerContainer<>(factory, properties);
      }
    }

    @RepeatedTest(2)
    void test(@Autowired MessageListenerContainer container) {
      assertThat(container.getAssignedPartitions()).hasSize(1);
    }
  }

  @BeforeEach
  void captureWarnings() {
    warnings.start();
    logger.setLevel(Level.WARN);
    logger.setAdditive(false);
    logger.addAppender(warnings);
  }

  @AfterEach
  void restoreLogger() {
    logger.detachAppender(warnings);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        LatestByDefault.class,
        LatestInAnnotation.class,
        OneSlowBroker.class,
        SeeksToEndInSlowCallback.class,
        AssignedAtEnd.class,
        Paused.class,
        Replies.class,
        FetchNeverReturns.class
      })
  void listenerThatStartsAtTheEndSeesTheFirstRecordOfATest(Class<?> sample) {
    assertPassesWithoutWarnings(sample, 1);
  }

  @ParameterizedTest
  @ValueSource(classes = {LateMember.class, LateMemberWithNewProtocol.class})
  void testStartsAfterTheLastMemberHasItsPartition(Class<?> sample) {
    assertPassesWithoutWarnings(sample, 1);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        PositionWithoutEpoch.class,
        RecordInBackOff.class,
        DeletedTopic.class,
        DepartedMember.class
      })
  void listenerIsReadyWhateverThePreviousTestLeft(Class<?> sample) {
    assertPassesWithoutWarnings(sample, 2);
  }

  @Test
  void listenerGetsTheRecordsOfEachTestAtGrowingOffsetsWithRevert() {
    assertPassesWithoutWarnings(Reverted.class, 3);
  }

  @Test
  void listenerWithoutPartitionsCausesOneWarning() {
    run(NeverAssigned.class).assertPassed(2);
    assertThat(warnings.list)
        .extracting(ILoggingEvent::getMessage)
        .containsExactly(
            "The Kafka listener container (group billing) may miss the test's records: it isn't"
                + " ready after 50 ms, because it has no partitions (check that its topics"
                + " exist). To wait longer, set jackdaw.listener-timeout-ms.");
  }

  @Test
  void consumerWithHiddenPositionsIsAwaitedUntilItsAssignmentAndCausesOneWarning() {
    run(HiddenConsumer.class).assertPassed(2);
    assertThat(warnings.list)
        .extracting(ILoggingEvent::getMessage)
        .singleElement()
        .asString()
        .contains("can't read the positions");
  }

  private void assertPassesWithoutWarnings(Class<?> sample, int testCount) {
    run(sample).assertPassed(testCount);
    assertThat(warnings.list).isEmpty();
  }
}
