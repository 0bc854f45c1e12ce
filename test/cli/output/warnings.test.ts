import { expect, test } from 'vitest'
import { warnAboutData } from '../../../src/cli/output/data-warning.ts'
import { StatusLine } from '../../../src/cli/output/status-line.ts'
import { warnOfConnections } from '../../../src/cli/output/warnings.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { HungUp } from '../../../src/wire/hung-up.ts'
import { scriptedMachine } from '../machine.ts'

const message = 'Connection to b:9092 could not be established. Node may not be available.'
const lost = new HungUp('NETWORK_EXCEPTION', 'the connection to b:9092 was lost')
const refused = new KafkaError('SASL_AUTHENTICATION_FAILED', 'invalid credentials')

test.each([
  {
    what: 'a broker that closes the connection, as a TLS listener does',
    ...{
      cause: lost,
      says: 'jackdaw topics: b:9092 closed the connection; run "jackdaw doctor b:9092" to find out why\n',
    },
  },
  { what: 'a refused login, which the tool reports itself', cause: refused, says: '' },
])(
  'at a terminal, the first failed connection gets the right message for $what',
  ({ cause, says }) => {
    const machine = scriptedMachine({ terminal: true })
    warnOfConnections('topics', machine)(message, cause, { host: 'b', port: 9092 })
    expect(machine.err()).toBe(says)
  },
)

test('a script gets Kafka’s warning', () => {
  const machine = { ...scriptedMachine(), hasKafkaSyntax: true }
  warnOfConnections('topics', machine)(message, lost, {
    host: 'b',
    port: 9092,
  })
  expect(machine.err()).toContain(`WARN ${message} (org.apache.kafka.clients.NetworkClient)`)
})

test.each([
  ['xterm', true],
  ['dumb', false],
])('with TERM=%s, warnings and progress erase the line: %s', (TERM, erases) => {
  const machine = { ...scriptedMachine({ terminal: true }), env: { TERM } }
  new StatusLine(machine).show('working')
  warnAboutData(machine, 'jackdaw produce', 'careful')
  expect(machine.err()).toContain('jackdaw produce: careful\n')
  expect(machine.err().includes('\x1b')).toBe(erases)
})
