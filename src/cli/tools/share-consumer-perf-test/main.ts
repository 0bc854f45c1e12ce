import { runTool } from '../../run/run-tool.ts'
import { shareConsumerPerfTest } from './share-consumer-perf-test.ts'

void runTool(shareConsumerPerfTest)
