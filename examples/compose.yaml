# Runs Jackdaw for local development. For more about the image, see docs/guides/docker.md.
#
#   docker compose up --detach
#
# Connect to localhost:9092 from the host, and to kafka:19092 from other containers.
services:
  kafka:
    image: jackdaw
    ports: # Binding to 127.0.0.1 keeps other machines out.
      - 127.0.0.1:9092:9092 # Kafka
      - 127.0.0.1:8081:8081 # Schema registry (http://kafka:8081 from other containers)
      - 127.0.0.1:9900:9900 # Web UI: "docker compose logs kafka" shows its URL
    environment:
      KAFKA_LISTENERS: HOST://:9092,CONTAINERS://:19092
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,CONTAINERS://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,CONTAINERS:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: CONTAINERS
    volumes:
      - kafka:/tmp/kraft-combined-logs

  # Add your own services here. This one creates a topic and exits.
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
