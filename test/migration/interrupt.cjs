// Preloaded into a command. It sends the process a signal after it has written a certain request.
const { Socket } = require('node:net')

const { signal, apiKey, nth } = JSON.parse(process.env.INTERRUPTION)
const write = Socket.prototype.write
/** The number of bytes that remain of the request that each socket is sending. */
const remaining = new WeakMap()
let seen = 0

Socket.prototype.write = function (chunk, ...rest) {
  if (chunk instanceof Uint8Array) {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
    let left = remaining.get(this) ?? 0
    if (left <= 0 && bytes.length >= 6) {
      left = 4 + bytes.readInt32BE(0)
      if (bytes.readInt16BE(4) === apiKey && ++seen === nth) {
        setImmediate(() => process.kill(process.pid, signal))
      }
    }
    remaining.set(this, left - bytes.length)
  }
  return write.call(this, chunk, ...rest)
}
