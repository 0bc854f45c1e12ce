import { availableParallelism } from 'node:os'

/** Each worker needs its own range of ports (see ports.ts), and there is room for this many. */
const workersMax = 7

/** One more than there are cores, because most tests spend some time waiting for a process. */
export const workerCount: number = Math.min(availableParallelism() + 1, workersMax)
