import { runTool } from '../../run/run-tool.ts'
import { streamsGroups } from './streams-groups.ts'

void runTool(streamsGroups)
