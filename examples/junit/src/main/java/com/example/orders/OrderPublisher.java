package com.example.orders;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes orders to Kafka. */
final class OrderPublisher implements AutoCloseable {
  private final Producer<String, String> producer;

  OrderPublisher(Map<String, Object> properties) {
    producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  void publish(String customer, String order) throws ExecutionException, InterruptedException {
    producer.send(new ProducerRecord<>("orders", customer, order)).get();
  }

  @Override
  public void close() {
    producer.close();
  }
}
