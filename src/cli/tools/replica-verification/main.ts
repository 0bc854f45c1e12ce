import { runTool } from '../../run/run-tool.ts'
import { replicaVerification } from './replica-verification.ts'

void runTool(replicaVerification)
