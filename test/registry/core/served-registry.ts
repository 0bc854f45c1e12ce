import { startRegistryServer } from '../../../src/registry/server/http-server.ts'
import { LiveRegistry } from './live-registry.ts'

export interface ServedRegistry {
  /** A test can replace it. */
  registry: LiveRegistry
  readonly url: string
  /** The paths of all requests. */
  readonly requests: readonly string[]
  close(): Promise<void>
}

/** An empty registry with a server in this process. */
export async function serveRegistry(): Promise<ServedRegistry> {
  const requests: string[] = []
  const server = await startRegistryServer({
    ...{ address: '127.0.0.1', port: 0 },
    newRequestId: () => 'id',
    respond: async (request) => {
      requests.push(request.path)
      return served.registry.respond(request)
    },
    onError: (error) => {
      throw error
    },
  })
  const served: ServedRegistry = {
    registry: new LiveRegistry(),
    url: `http://127.0.0.1:${server.port}`,
    requests,
    close: async () => server.close(),
  }
  return served
}
