"""BOOTSTRAP TOPIC GROUP: copies each value to "copies" in a transaction, and prints it."""
import sys

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition

bootstrap, topic, group = sys.argv[1:4]
consumer = KafkaConsumer(
    topic,
    bootstrap_servers=bootstrap.split(","),
    group_id=group,
    auto_offset_reset="earliest",
    enable_auto_commit=False,
    isolation_level="read_committed",
)
producer = KafkaProducer(bootstrap_servers=bootstrap.split(","), transactional_id=group)
producer.init_transactions()
for record in consumer:
    producer.begin_transaction()
    producer.send("copies", record.value).get()
    print(record.value.decode(), flush=True)
    offsets = {TopicPartition(topic, record.partition): OffsetAndMetadata(record.offset + 1, "", -1)}
    producer.send_offsets_to_transaction(offsets, group)
    producer.commit_transaction()
