"""BOOTSTRAP TOPIC GROUP: copies each value to "copies" in a transaction, and prints it."""
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, topic, group = sys.argv[1:4]
cluster = {"bootstrap.servers": bootstrap}
consumer = Consumer({**cluster, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False})
producer = Producer({**cluster, "transactional.id": group})
producer.init_transactions()
consumer.subscribe([topic])
while True:
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    producer.begin_transaction()
    producer.produce("copies", message.value())
    producer.flush()
    print(message.value().decode(), flush=True)
    offsets = [TopicPartition(topic, message.partition(), message.offset() + 1)]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.commit_transaction()
