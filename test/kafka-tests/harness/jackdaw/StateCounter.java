package jackdaw;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.streams.KafkaStreams;

/** Replaces a helper of the previous release's tests that is now private. See {@link Relink}. */
public final class StateCounter implements KafkaStreams.StateListener {
    /** How often the application has entered each state. */
    public final Map<KafkaStreams.State, Long> mapStates = new ConcurrentHashMap<>();

    @Override
    public void onChange(KafkaStreams.State next, KafkaStreams.State previous) {
        mapStates.merge(next, 1L, Long::sum);
    }
}
