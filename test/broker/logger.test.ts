import { expect, test } from 'vitest'
import { fileLogger } from '../../src/broker/logger.ts'
import { Loggers } from '../../src/broker/loggers.ts'
import { KafkaError } from '../../src/protocol/errors.ts'

function logger(level = 'info') {
  const lines: string[] = []
  const clock = { now: () => 1_800_000_000_000 }
  const output = { write: (text: string | Uint8Array) => void lines.push(String(text)) }
  const loggers = new Loggers(fileLogger({ nodeId: 3, clock, output }), level)
  return { lines, loggers, logger: loggers.get('replicas') }
}

test('a message is one line of JSON', () => {
  const { lines, logger: log } = logger()
  log.info({ partition: 0, offset: 12n, missing: undefined }, 'ready')
  expect(lines).toEqual([
    '{"level":"info","time":"2027-01-15T08:00:00.000Z","node":3,"partition":0,"offset":12,"msg":"ready"}\n',
  ])
})

test('only unexpected errors have a stack trace', () => {
  const { lines, logger: log } = logger()
  log.error({ error: new KafkaError('NOT_CONTROLLER', 'ask another one') }, 'refused')
  log.error({ error: Object.assign(new Error('connect'), { syscall: 'connect' }) }, 'unreachable')
  log.error({ error: new TypeError('no such thing', { cause: new Error('why') }) }, 'broken')
  const errors = lines.map((line) => JSON.parse(line).error)
  expect(errors.slice(0, 2)).toEqual([
    { error: 'NOT_CONTROLLER', message: 'ask another one' },
    { message: 'connect' },
  ])
  expect(errors[2]).toMatchObject({ type: 'TypeError', message: 'no such thing' })
  expect(errors[2].stack).toMatch(/^TypeError: no such thing\n.*\ncaused by: Error: why\n/s)
})

test('messages below the level are left out', () => {
  const { lines, logger: log } = logger('warn')
  log.info({}, 'one')
  log.warn({}, 'two')
  expect(lines.map((line) => JSON.parse(line).msg)).toEqual(['two'])
  expect(() => logger('loud')).toThrow('jackdaw.log.level: loud is not one of trace, debug, info')
})

test('a logger follows its nearest ancestor that has a level', () => {
  const { lines, loggers, logger: replicas } = logger('warn')
  loggers.setLevel('kafka', 'DEBUG')
  replicas.debug({}, 'by its ancestor')
  loggers.get('groups').info({}, 'still by the root')
  loggers.setLevel('kafka.server.ReplicaManager', 'ERROR')
  replicas.warn({}, 'by its own level')
  loggers.setLevel('kafka.server.ReplicaManager', null)
  replicas.debug({}, 'again')
  expect(lines.map((line) => JSON.parse(line).msg)).toEqual(['by its ancestor', 'again'])
})

test('a log that cannot be written does not end the broker', () => {
  const output = {
    write: () => {
      throw new Error('ENOSPC')
    },
  }
  const log = fileLogger({ nodeId: 1, clock: { now: () => 0 }, output })
  expect(() => log.info({}, 'one')).not.toThrow()
})
