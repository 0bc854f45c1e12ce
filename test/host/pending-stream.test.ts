import { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { PendingStream } from '../../src/host/pending-stream.ts'

test("a request follows one with a body on a socket that, like Deno's, never confirms an empty write", async () => {
  const received: string[] = []
  const socket = new Duplex({
    read() {},
    write(chunk, _, done) {
      if (chunk.length === 0) return
      received.push(String(chunk))
      done()
    },
  })
  const stream = new PendingStream(Promise.resolve(socket))
  for (const text of ['first request', '', 'second request']) stream.write(text)
  await setImmediate()
  expect(received).toEqual(['first request', 'second request'])
})
