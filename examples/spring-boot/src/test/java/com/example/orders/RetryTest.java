package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import jackdaw.ActiveFault;
import jackdaw.Jackdaw;
import jackdaw.JackdawTest;
import jackdaw.RequestFault;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;

/** This class has the same annotations as BillingTest, so it shares its context and cluster. */
@SpringBootTest
@JackdawTest(topics = {"orders", "invoices"})
class RetryTest {
  @Test
  void invoiceIsWrittenOnceAfterErrors(Jackdaw kafka) {
    ActiveFault fault =
        kafka.fail(
            RequestFault.on("Produce").topic("invoices").error("NOT_ENOUGH_REPLICAS").times(2));

    kafka.produce("orders", "cleo", "1 melon");

    assertThat(kafka.records("invoices", 1)).hasSize(1);
    assertThat(fault.hits()).isEqualTo(2);
  }
}
