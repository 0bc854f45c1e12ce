import { runTool } from '../../run/run-tool.ts'
import { metadataShell } from './metadata-shell.ts'

void runTool(metadataShell)
