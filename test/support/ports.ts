/**
 * Ports of 127.0.0.1 for tests. They are below 32768, where Linux starts to choose ports for
 * connections and for port 0, so nothing takes one while its broker is starting or stopped. They
 * have five digits, for which the columns of Kafka's recorded tables are made.
 */
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { workerCount } from './workers.ts'

/** One lane for each of vitest's workers, and one for scripts or for the extra worker of CI. */
const lanes = { start: 10_000, end: 26_000, count: workerCount + 1 }
const laneSize = Math.floor((lanes.end - lanes.start) / lanes.count)
/** Leaves room in the lane for the registry, 1,011 ports below, and for graduated brokers above. */
const margins = { below: 1100, above: 400 }
const slotSize = 20
const slotCount = Math.floor((laneSize - margins.below - margins.above) / slotSize)
let clusterCount = randomInt(slotCount)

/** A value for JACKDAW_FIRST_PORT, far from those of the other clusters of this test run. */
export function nextFirstPort(): number {
  const lane = Number(process.env.VITEST_POOL_ID ?? 0) % lanes.count
  const slot = clusterCount++ % slotCount
  return lanes.start + lane * laneSize + margins.below + slot * slotSize
}

const blocks = { start: lanes.end, size: 25, count: 268 }

/** A process owns a block of ports by listening on the first one, until it exits. */
async function* claimPorts(): AsyncGenerator<number, never> {
  const first = randomInt(blocks.count)
  for (let block = 0; block < blocks.count; block++) {
    const start = blocks.start + ((first + block) % blocks.count) * blocks.size
    const claim = await tryListen(start)
    if (claim === null) continue
    claim.unref()
    for (let port = start + 1; port < start + blocks.size; port++) {
      const probe = await tryListen(port)
      if (probe === null) continue
      await new Promise((resolve) => probe.close(resolve))
      yield port
    }
  }
  throw new Error(`no block of ports from ${blocks.start} is free`)
}

const claimed = claimPorts()

/** Free ports that no other call gets, in this process or another. */
export async function freePorts(count: number): Promise<number[]> {
  const results = await Promise.all(Array.from({ length: count }, () => claimed.next()))
  return results.map(({ value }) => value)
}

/** The first of `count` consecutive ports like those of `freePorts`. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const ports = await freePorts(count)
    if (ports.at(-1)! - ports[0]! === count - 1) return ports[0]!
  }
}

/** Holds a port at which nothing listens, so that nobody else can either. */
export async function holdPort(): Promise<{ port: number; release(): void }> {
  const server = (await tryListen(0))!
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  await once(socket, 'connect')
  const release = () => {
    socket.destroy()
    server.close()
  }
  return { port: socket.localPort!, release }
}

/** Null if the port is in use. */
async function tryListen(port: number): Promise<Server | null> {
  const server = createServer().listen(port, '127.0.0.1')
  try {
    await once(server, 'listening')
    return server
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return null
    throw error
  }
}
