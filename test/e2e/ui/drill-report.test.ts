// @module-tag slow-file
/** The HTML report of `jackdaw drill`, in Chromium. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { DrillReport } from '../../../src/drill/report.ts'
import { formatHtml } from '../../../src/drill/reports/html.ts'
import {
  awkwardTexts,
  buildReportWith,
  reportWithoutBaseline,
  sampleReport,
} from '../../drill/reports/sample-report.ts'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'

describe.skipIf(!hasBrowser)(`the HTML report${missingBrowser}`, () => {
  let browser: Browser
  beforeAll(async () => {
    browser = await startBrowser()
  }, 60_000)
  afterAll(() => browser.close())

  async function open(report: DrillReport) {
    const url = `data:text/html;base64,${Buffer.from(formatHtml(report)).toString('base64')}`
    const { page, faults } = await visit(browser, url)
    onTestFinished(() => page.context().close())
    return { page, faults, read: (selector: string) => page.locator(selector).allTextContents() }
  }

  test('summarizes all drills and explains the failed one', async () => {
    const { page, faults, read } = await open(sampleReport)
    expect(await read('h1')).toEqual(['1 of 3 drills failed, 1 inconclusive'])
    expect(await read('td .verdict')).toEqual(['ok', 'ok', 'LOST', 'inconclusive'])
    expect(await read('h2')).toEqual(['LOST kill -9'])
    expect(await read('.records td')).toEqual(['orders 1:41', 'invoices', 'ben', '{"order":1002}'])
    expect(await read('.advice p')).toEqual(sampleReport.drills[1]!.advice)
    expect(await read('.lane')).toEqual(['service', 'drill', 'producer', 'consumer'])
    expect(await read('pre')).toEqual(['INFO billing order 1002\nKilled'])
    expect(await page.locator('script').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('shows the events around the key events, and all on request', async () => {
    const { page, read } = await open(sampleReport)
    const shown = page.locator('.timeline tr[id]:visible')
    expect(await read('.key td:first-child')).toEqual(['1', '2', '3', '4', '5'])
    expect(await shown.count()).toBe(10)
    await page.getByLabel('Show all 21 events').check()
    expect(await shown.count()).toBe(21)
  })

  test('says why there is no baseline', async () => {
    const { read } = await open(reportWithoutBaseline)
    expect(await read('h1, h2, section p')).toEqual([
      'No repeatable baseline',
      'FAILED baseline',
      'the service never connected',
    ])
  })

  test.each(awkwardTexts)('keeps $why as text', async ({ text, shown }) => {
    const { page, faults, read } = await open(buildReportWith(text))
    expect(await read('.records td, .advice p, .key .wide, pre')).toEqual(Array(7).fill(shown))
    expect(await read('svg rect title')).toEqual([`0.005 s: ${shown}`])
    expect(await page.locator('img').count()).toBe(0)
    expect(faults).toEqual([])
  })
})
