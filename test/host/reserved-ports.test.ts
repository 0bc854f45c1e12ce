/** Ports that Hyper-V, WSL or Docker Desktop has reserved on Windows. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'

// Test files share modules. So load these again, and discard them afterwards.
beforeAll(() => {
  vi.resetModules()
  vi.doMock('../../src/host/platform.ts', () => ({ isWindows: true, isMacOs: false }))
})
afterAll(() => {
  vi.doUnmock('../../src/host/platform.ts')
  vi.resetModules()
})

test('a server takes the next port, or suggests --port', async () => {
  const { listenOn } = await import('../../src/host/listen-on.ts')
  const listen = async (port: number) => {
    if (port === 0) return 'listening'
    throw Object.assign(new Error('listen EACCES'), { code: 'EACCES' })
  }
  // This name isn't probed for another listener, so the test opens no socket.
  const address = 'jackdaw.invalid'
  expect(await listenOn({ address, ports: [8081, 0] }, listen)).toBe('listening')
  await expect(listenOn({ address, ports: [8081] }, listen)).rejects.toThrow(
    /reserved by Windows\n.*--port/,
  )
})
