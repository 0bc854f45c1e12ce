import { runTool } from '../../run/run-tool.ts'
import { verifiableShareConsumer } from './verifiable-share-consumer.ts'

void runTool(verifiableShareConsumer)
