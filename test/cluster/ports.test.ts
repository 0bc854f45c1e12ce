/** The port of a local broker: how it is chosen, and when it changes. */
import { beforeEach, expect, test } from 'vitest'
import { addressIn, movePort, ownListeners, settlePorts } from '../../src/cluster/addresses.ts'
import { type Home, propertiesPath } from '../../src/cluster/home.ts'
import { choosePort, knownRoots, portNote } from '../../src/cluster/ports.ts'
import { propertiesText } from '../../src/cluster/settings/template.ts'
import { SimDisk } from '../sim/disk.ts'

let disk: SimDisk
let taken: Set<number>
let moves: string[]
const ports = { claim: async (port: number) => !taken.has(port) }
const host = () => ({ disk, ports })
beforeEach(() => {
  disk = new SimDisk()
  taken = new Set()
  moves = []
})

const homeOf = (name: string): Home => {
  const root = `/home/ann/${name}`
  const run = `${root}/run`
  return { root, run, sockets: run, ports: '/home/ann/state/ports', firstPort: 9092 }
}

function write(home: Home, id: number, text: string): void {
  disk.makeDirectory(home.root)
  disk.writeFile(propertiesPath(home, id), Buffer.from(text))
}

const read = (home: Home, id: number) =>
  Buffer.from(disk.readFile(propertiesPath(home, id))).toString()

async function firstStart(home: Home, id = 1): Promise<number> {
  const port = await choosePort(host(), home, home.firstPort)
  const dataDirectory = `${home.root}/data/${id}`
  write(
    home,
    id,
    propertiesText({ id, port, dataDirectory, clusterId: 'c', registryPort: null, brokers: 1 }),
  )
  return port
}

test('a new cluster skips ports in use and ports of stopped clusters', async () => {
  taken.add(9092)
  expect(await firstStart(homeOf('a'))).toBe(9093)
  expect(await firstStart(homeOf('b'))).toBe(9094)
  expect(await firstStart(homeOf('a'), 2)).toBe(9095)
  taken.clear()
  expect(await firstStart(homeOf('c'))).toBe(9092)
})

test('a port is free again after its home was removed or has got another port', async () => {
  const [a, b, c] = [homeOf('a'), homeOf('b'), homeOf('c')]
  await firstStart(a)
  disk.removeTree(a.root)
  expect(await firstStart(b)).toBe(9092)
  movePort(host(), b, 1, 9300)
  expect(addressIn(host(), b, 1)).toBe('127.0.0.1:9300')
  expect(await firstStart(c)).toBe(9092)
})

test('a cluster that does not get the first port names the one that has it', async () => {
  const [a, b] = [homeOf('a'), homeOf('b')]
  await firstStart(a)
  await firstStart(b)
  expect(portNote(host(), a)).toBe(null)
  expect(portNote(host(), b)).toContain(`port 9092 belongs to the cluster in ${a.root};`)
  expect(knownRoots(host(), b)).toEqual([a.root, b.root])
  disk.removeTree(a.root)
  expect(portNote(host(), b)).toBe(null)
  expect(knownRoots(host(), b)).toEqual([b.root])
})

/** A part of what earlier releases wrote for the first broker. */
const earlier = `node.id=1

# The next free port is taken where this one is not; "jackdaw status" tells which.
listeners=PLAINTEXT://127.0.0.1:9092
jackdaw.port.fallback=true

# mine
log.retention.hours=1
`

test.each([
  { taken: [], port: 9092, moves: [] },
  {
    taken: [9092, 9093],
    port: 9094,
    moves: ['port 9092 is in use; broker 1 now listens on port 9094'],
  },
])('a home of an earlier release gets port $port if $taken are in use', async (row) => {
  const home = homeOf('a')
  write(home, 1, earlier)
  for (const port of row.taken) taken.add(port)
  await settlePorts(host(), home, 1, (message) => moves.push(message))
  expect(read(home, 1)).toBe(`node.id=1

# The broker keeps this port. "jackdaw start --port NUMBER" changes it.
listeners=PLAINTEXT://127.0.0.1:${row.port}

# mine
log.retention.hours=1
`)
  expect(moves).toEqual(row.moves)
  taken.add(row.port)
  await settlePorts(host(), home, 1, (message) => moves.push(message))
  expect(addressIn(host(), home, 1)).toBe(`127.0.0.1:${row.port}`)
})

test('the address of a broker is that of its first listener for clients, as advertised', () => {
  const home = homeOf('a')
  write(
    home,
    1,
    'listeners=CONTROLLER://:9093,LAN://0.0.0.0:9094\nadvertised.listeners=LAN://ann.example:19094\n',
  )
  expect(addressIn(host(), home, 1)).toBe('ann.example:19094')
  expect(addressIn(host(), home, 1, ['listeners=OTHER://[::1]:9095'])).toBe('[::1]:9095')
  write(home, 1, 'listeners=no listener\n')
  expect(addressIn(host(), home, 1)).toBe('')
})

test('--override listeners gives each broker of a start its own port', () => {
  const overrides = ['listeners=A://127.0.0.1:9100,B://:0', 'advertised.listeners=A://h:80', 'x=1']
  expect(ownListeners(overrides, 0)).toEqual(overrides)
  expect(ownListeners(overrides, 2)).toEqual([
    'listeners=A://127.0.0.1:9102,B://:0',
    'advertised.listeners=A://h:82',
    'x=1',
  ])
})
