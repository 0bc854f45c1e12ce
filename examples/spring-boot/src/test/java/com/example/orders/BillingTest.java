package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.KafkaRecord;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@JackdawTest(topics = {"orders", "invoices"})
class BillingTest {
  @Test
  void orderGetsAnInvoice(Jackdaw kafka) {
    kafka.produce("orders", "anna", "7 apples");

    assertThat(kafka.records("invoices", 1))
        .extracting(KafkaRecord::value)
        .containsExactly("invoice for 7 apples");
  }

  @Test
  void invoiceHasTheKeyOfItsOrder(Jackdaw kafka) {
    kafka.produce("orders", "ben", "2 pears");

    assertThat(kafka.records("invoices", 1)).extracting(KafkaRecord::key).containsExactly("ben");
  }
}
