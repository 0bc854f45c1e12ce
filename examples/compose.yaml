# A Kafka for a team: docs/guides/docker.md tells how to make the image `jackdaw`.
#
#   docker compose up --detach
#
# Programs on this machine use localhost:9092, and other containers kafka:19092.
services:
  kafka:
    image: jackdaw
    ports: # Without 127.0.0.1, other machines would reach them, too.
      - 127.0.0.1:9092:9092 # Kafka
      - 127.0.0.1:8081:8081 # schema registry; for other containers http://kafka:8081
      - 127.0.0.1:9900:9900 # http://localhost:9900/?token=team
    environment:
      KAFKA_LISTENERS: HOST://:9092,CONTAINERS://:19092
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,CONTAINERS://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,CONTAINERS:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: CONTAINERS
      JACKDAW_UI_TOKEN: team
    volumes:
      - kafka:/tmp/kraft-combined-logs

  # Your programs go here. This one creates a topic, and ends.
  topics:
    image: jackdaw
    depends_on:
      kafka:
        condition: service_healthy
    command: >
      kafka-topics.sh --bootstrap-server kafka:19092
      --create --if-not-exists --topic orders --partitions 3

volumes:
  kafka:
