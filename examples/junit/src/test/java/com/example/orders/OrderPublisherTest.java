package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.KafkaRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** These tests run in parallel, each with its own cluster. */
@JackdawTest(topics = "orders")
class OrderPublisherTest {
  @Test
  void orderIsKeyedByCustomer(Jackdaw kafka) throws Exception {
    try (OrderPublisher publisher = new OrderPublisher(kafka.clientProperties())) {
      publisher.publish("anna", "7 apples");
    }

    assertEquals(List.of("anna"), kafka.records("orders").stream().map(KafkaRecord::key).toList());
  }

  @Test
  void publisherSurvivesABrokerCrash(Jackdaw kafka) throws Exception {
    try (OrderPublisher publisher = new OrderPublisher(kafka.clientProperties())) {
      publisher.publish("ben", "2 pears");
      kafka.killBroker(1);
      kafka.startBroker(1);
      publisher.publish("ben", "1 melon");
    }

    assertEquals(2, kafka.records("orders").size());
  }
}
