package jackdaw

// Setup prepares a cluster outside a test, for example in TestMain. Its methods
// are those of [Kafka], but return an error instead of ending a test.
type Setup struct {
	process *process
}

// Setup returns the methods that prepare the cluster without a test.
func (k *Kafka) Setup() Setup {
	return Setup{k.process}
}

// CreateTopics creates topics.
func (s Setup) CreateTopics(topics ...Topic) error {
	byName := object{}
	for _, topic := range topics {
		byName[topic.Name] = topic
	}
	return s.process.call("createTopics", object{"topics": byName}, nil)
}

// Produce writes records, and waits until all in-sync replicas have them.
func (s Setup) Produce(topic string, records ...NewRecord) error {
	encoded := []object{}
	for _, record := range records {
		encoded = append(encoded, record.encode())
	}
	return s.process.call("produce", object{"topic": topic, "records": encoded}, nil)
}

// Checkpoint saves the state for [Kafka.Revert] and [Kafka.Rollback]. On an
// existing cluster, it returns [ErrExistingCluster].
func (s Setup) Checkpoint() error {
	return s.process.call("checkpoint", nil, nil)
}
