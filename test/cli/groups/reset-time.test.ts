import { beforeEach, describe, expect, test, vi } from 'vitest'
import { resetTime } from '../../../src/cli/groups/reset/time.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { withSyntax } from '../../../src/cli/run/audience.ts'
import { consumerGroupsDeclaration } from '../../../src/cli/tools/consumer-groups/declaration.ts'
import { scriptedMachine } from '../machine.ts'

const now = Date.UTC(2026, 0, 1)

function timeOf(line: string, terminal: boolean, verb?: string): number {
  const options = parse(line.split(' '), consumerGroupsDeclaration.options)
  const machine = withSyntax({ ...scriptedMachine({ terminal }), ...(verb && { verb }) }, options)
  return resetTime(options, { ...machine, clock: { ...machine.clock, now: () => now } })
}

const kafkas = '--to-datetime 2020-11-01T09:00:00.000'
const server = '--bootstrap-server localhost:9092'

describe.each([true, false])('in Tokyo, with a terminal: %s', (terminal) => {
  beforeEach(() => {
    vi.stubEnv('TZ', 'Asia/Tokyo')
    return () => void vi.unstubAllEnvs()
  })

  test.each([
    ['', '09:00'],
    ['+0530', '03:30'],
    ['-0330', '12:30'],
    ['+05:30', '03:30'],
    ['+05', '04:00'],
  ])('Kafka’s format with the zone "%s" is %s UTC', (zone, time) => {
    for (const line of [kafkas + zone, `${kafkas}${zone} ${server}`])
      expect(timeOf(line, terminal)).toBe(Date.parse(`2020-11-01T${time}Z`))
  })

  test('another form is local, and so is Kafka’s in groups reset', () => {
    expect(timeOf('--to-datetime 2020-11-01T09:00', terminal)).toBe(Date.UTC(2020, 10, 1))
    expect(timeOf(kafkas, terminal, 'groups')).toBe(Date.UTC(2020, 10, 1))
  })

  test('digits that spell a date are refused', () => {
    expect(() => timeOf('--to-datetime 20270104090000', terminal)).toThrow('looks like a date')
  })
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
