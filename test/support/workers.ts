import { availableParallelism } from 'node:os'
import { level } from './level.ts'

/** Each worker needs its own range of ports (see ports.ts), and there is room for this many. */
const workersMax = 7

/** A thorough test spends about half of its time waiting for a process or a timeout. */
const workersPerCore = level === 'quick' ? 1 : 2

export const workerCount: number = Math.min(workersPerCore * availableParallelism() + 1, workersMax)
