/** A TCP proxy on loopback that records the requests that pass through it. */
import net from 'node:net'

/** The keys of the APIs that change nothing, from Kafka's protocol guide. */
export const readApiKeys = new Set([
  1, 2, 3, 9, 10, 15, 16, 17, 18, 23, 29, 32, 35, 36, 41, 46, 48, 50, 55, 60, 61, 65, 66, 69, 74,
  75, 77, 89, 90,
])

export type RecordedRequest = { key: number; version: number; frame: Buffer }

export async function startRecordingProxy(targetPort: number) {
  const requests: RecordedRequest[] = []
  const sockets = new Set<net.Socket>()
  const server = net.createServer((client) => {
    const broker = net.connect(targetPort, '127.0.0.1')
    for (const [from, to] of [
      [client, broker],
      [broker, client],
    ] as const) {
      sockets.add(from)
      from.on('error', () => {}).on('close', () => to.destroy())
      from.pipe(to)
    }
    let rest = Buffer.alloc(0)
    client.on('data', (chunk) => {
      rest = Buffer.concat([rest, chunk])
      while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
        const frame = rest.subarray(4, 4 + rest.readInt32BE())
        requests.push({ key: frame.readInt16BE(0), version: frame.readInt16BE(2), frame })
        rest = rest.subarray(4 + frame.length)
      }
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    address: `127.0.0.1:${(server.address() as net.AddressInfo).port}`,
    /** The requests since the last call. */
    take: () => requests.splice(0),
    close() {
      for (const socket of sockets) socket.destroy()
      server.close()
    },
  }
}

export function isWrite({ key, version, frame }: RecordedRequest): boolean {
  if (key !== 3) return !readApiKeys.has(key)
  // Metadata ends with allow_auto_topic_creation, one or two more flags from version 8 on, and the
  // tagged fields from version 9 on.
  const flags = version < 8 ? 0 : version <= 10 ? 2 : 1
  return version < 4 || frame.at(-1 - flags - (version >= 9 ? 1 : 0)) !== 0
}
