import { runTool } from '../../run/run-tool.ts'
import { consoleShareConsumer } from './console-share-consumer.ts'

void runTool(consoleShareConsumer)
