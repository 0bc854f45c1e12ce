import { expect, test } from 'vitest'
import { resetTime } from '../../../src/cli/groups/reset/time.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { withSyntax } from '../../../src/cli/run/audience.ts'
import { consumerGroupsDeclaration } from '../../../src/cli/tools/consumer-groups/declaration.ts'
import { scriptedMachine } from '../machine.ts'

const now = Date.UTC(2026, 0, 1)

function timeOf(line: string, terminal: boolean): number {
  const options = parse(line.split(' '), consumerGroupsDeclaration.options)
  const machine = withSyntax(scriptedMachine({ terminal }), options)
  return resetTime(options, { ...machine, clock: { ...machine.clock, now: () => now } })
}

const kafkas = '--to-datetime 2020-11-01T09:00:00.000'
const server = '--bootstrap-server localhost:9092'

test('a time in Kafka’s format is UTC in a script, and local time at a terminal', () => {
  expect(timeOf(kafkas, false)).toBe(Date.UTC(2020, 10, 1, 9))
  expect(timeOf(kafkas, true)).toBe(new Date(2020, 10, 1, 9).getTime())
})

test.each([
  ['--to-datetime 2020-11-01T09:00:00Z', Date.UTC(2020, 10, 1, 9)],
  ['--by-duration 15m', now - 900_000],
  ['--by-duration PT15M', now - 900_000],
])('%s: a script with --bootstrap-server accepts only Kafka’s format', (line, time) => {
  expect(timeOf(line, true)).toBe(time)
  expect(timeOf(line, false)).toBe(time)
  expect(timeOf(`${line} ${server}`, true)).toBe(time)
  if (line.includes('PT')) expect(timeOf(`${line} ${server}`, false)).toBe(time)
  else expect(() => timeOf(`${line} ${server}`, false)).toThrow(/Unparseable date|cannot be parsed/)
})

test('at a terminal, the error explains the format of the option', () => {
  expect(() => timeOf('--to-datetime soon', true)).toThrow(/^--to-datetime must be a time \(/)
  expect(() => timeOf('--by-duration soon', true)).toThrow(
    /^--by-duration must be a duration such as/,
  )
})

test('only a script for Kafka accepts a zone whose minutes are out of range', () => {
  expect(timeOf(`${kafkas}+01:99 ${server}`, false)).toBe(Date.UTC(2020, 10, 1, 8))
  for (const terminal of [true, false]) {
    expect(() => timeOf(`${kafkas}+01:99`, terminal)).toThrow(/^--to-datetime must be a time/)
    expect(timeOf(`${kafkas}+01:59`, terminal)).toBe(Date.UTC(2020, 10, 1, 7, 1))
  }
})
