package com.example.orders;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

/** Writes an invoice for each order. */
@Component
class Billing {
  private final KafkaTemplate<String, String> template;

  Billing(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(ConsumerRecord<String, String> order) {
    template.send("invoices", order.key(), "invoice for " + order.value()).join();
  }
}
