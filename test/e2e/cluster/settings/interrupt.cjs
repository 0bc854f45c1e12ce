/**
 * A preload that signals its process at an exact point. INTERRUPT has the signal, and a pattern for
 * the process's events so far, such as `wrote:broker-2.properties launched request:44`. A request's
 * event comes before it's sent.
 */
const childProcess = require('node:child_process')
const fs = require('node:fs')
const { Socket } = require('node:net')
const { basename } = require('node:path')

const [signal, pattern] = process.env.INTERRUPT.split(' ')
// The brokers inherit the environment.
delete process.env.NODE_OPTIONS
const kill = process.kill.bind(process)
let events = ''

function note(event) {
  if (events === null) return
  events += ` ${event}`
  if (!new RegExp(`${pattern}$`).test(events)) return
  events = null
  kill(process.pid, signal)
}

function noteAfter(owner, name, describe) {
  const original = owner[name]
  owner[name] = (...args) => {
    const result = original(...args)
    note(describe(...args))
    return result
  }
}

noteAfter(fs, 'renameSync', (_, to) => `wrote:${basename(to)}`)
noteAfter(childProcess, 'spawn', () => 'launched')
noteAfter(process, 'kill', (_, sent) => `sent:${sent}`)

const { write } = Socket.prototype
Socket.prototype.write = function (bytes, ...rest) {
  // The API key follows the four bytes of the frame's size.
  if (typeof bytes !== 'string') note(`request:${bytes[4] * 256 + bytes[5]}`)
  return write.call(this, bytes, ...rest)
}
