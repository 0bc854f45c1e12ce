import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import type { DrillReport } from '../../../src/drill/report.ts'
import { formatJUnit } from '../../../src/drill/reports/junit.ts'
import { which } from '../../support/project.ts'
import {
  awkwardTexts,
  buildReportWith,
  reportWithoutBaseline,
  sampleReport,
} from './sample-report.ts'

interface XmlElement {
  readonly tag: string
  readonly attributes: Record<string, string>
  readonly text: string
  readonly children: XmlElement[]
}

const toJson = `
import json, sys, xml.etree.ElementTree as tree
def convert(e): return dict(tag=e.tag, attributes=e.attrib, text=e.text, children=list(map(convert, e)))
print(json.dumps(convert(tree.parse(sys.stdin.buffer).getroot())))`

function parseSuite(report: DrillReport) {
  const input = formatJUnit(report)
  const root: XmlElement = JSON.parse(execFileSync('python3', ['-c', toJson], { input }).toString())
  const suite = root.children[0]!
  return { suite, cases: suite.children.filter(({ tag }) => tag === 'testcase') }
}

describe.skipIf(which('python3') === null)("the JUnit report, read by Python's XML parser", () => {
  test('has a failure for a failed drill, and skips an inconclusive one', () => {
    const { suite, cases } = parseSuite(sampleReport)
    expect(suite.attributes).toEqual({
      name: 'jackdaw drill',
      tests: '4',
      failures: '1',
      errors: '0',
      skipped: '1',
      time: '48.120',
      timestamp: '2026-03-01T10:20:30',
    })
    expect(
      cases.map(({ attributes, children }) => [attributes.name, ...children.map(({ tag }) => tag)]),
    ).toEqual([
      ['baseline', 'system-out'],
      ['leader killed'],
      ['kill -9', 'failure', 'system-out'],
      ['rejected', 'skipped'],
    ])
  })

  test('gives the records, the cause, the key events and the log of a failure', () => {
    const [failure, log] = parseSuite(sampleReport).cases[2]!.children
    expect(failure!.attributes.type).toBe('lost')
    expect(failure!.text.split('\n')).toEqual([
      'LOST: orders 1:41 was committed but never reached invoices',
      '  orders 1:41 -> invoices  key ben  value {"order":1002}',
      '  and 2 more records',
      '',
      'Likely cause: offsets are stored too early.',
      'Set enable.auto.offset.store=false.',
      '',
      '  1.500 s  drill: holds Produce requests',
      '  1.540 s  consumer: fetched orders 1:41–60',
      '  5.200 s  consumer: committed orders 1:42',
      '  5.230 s  drill: kill -9',
      '  6.100 s  consumer: resumed at orders 1:42',
      '',
      'To repeat it, add --only kill --seed 7',
    ])
    expect(log!.text).toBe('INFO billing order 1002\nKilled')
  })

  test('has an error if there is no baseline', () => {
    const { suite, cases } = parseSuite(reportWithoutBaseline)
    expect(suite.attributes).toMatchObject({ tests: '1', failures: '0', errors: '1', skipped: '0' })
    expect(cases[0]!.children).toMatchObject([
      { tag: 'error', text: 'the service never connected' },
    ])
  })

  test.each(awkwardTexts)('keeps $why as text', ({ text, shown }) => {
    const [failure, log] = parseSuite(buildReportWith(text)).cases[1]!.children
    expect(failure!.attributes.message).toBe(shown)
    expect(failure!.text).toContain(`key ${shown}  value ${shown}`)
    expect(log!.text).toBe(shown)
  })
})
