/** With the default, a consumer on librdkafka pauses for a second after each 100,000 records. */
export const librdkafkaQueue = 'queued.min.messages=1000000'
