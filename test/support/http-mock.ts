/** Takes over `http.request` for the current test, in the way that nock 14 and msw 2 do. */
import http from 'node:http'
import { Duplex } from 'node:stream'
import { onTestFinished, vi } from 'vitest'

type Connector = { createConnection(options: object, done: () => void): Duplex }

/** `isAllowed` gets the address that the request names. */
export function mockHttp(isAllowed: (address: string) => boolean): void {
  const request = http.request
  const intercept = (options: http.RequestOptions) => {
    const createConnection = (_: unknown, done: (error: Error) => void) => {
      const address = `${options.host}:${options.port}`
      if (!isAllowed(address)) {
        return done(Object.assign(new Error(`blocked ${address}`), { code: 'ENETUNREACH' }))
      }
      // The mocks replace the agent, and only use what the original one returns.
      const original = (options.agent as unknown as Connector).createConnection(options, () => {})
      return Duplex.from({ readable: original, writable: original })
    }
    return request({ ...options, agent: Object.assign(new http.Agent(), { createConnection }) })
  }
  const spy = vi.spyOn(http, 'request').mockImplementation(intercept as typeof request)
  onTestFinished(() => spy.mockRestore())
}
