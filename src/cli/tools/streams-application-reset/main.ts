import { runTool } from '../../run/run-tool.ts'
import { streamsApplicationReset } from './streams-application-reset.ts'

void runTool(streamsApplicationReset)
