import { expect, test } from 'vitest'
import { produceForm } from '../../../src/cli/top/actions.ts'
import type { Console } from '../../../src/cli/top/view.ts'
import { withFormats } from '../../../src/record-json/format-decoder.ts'
import { partFormats } from '../../../src/record-json/part-formats.ts'
import { Simulation } from '../../operations/simulated-clusters.ts'

test("a record is written in the formats of the view, or else of top's options", () =>
  Simulation.run(async (simulation) => {
    const kafka = await simulation.start('kafka')
    await kafka.create('t')
    const usual = withFormats(null, { key: partFormats.int, value: partFormats.hex })
    const console = { cluster: kafka.cluster, decoder: usual } as Console
    const decoder = withFormats(usual, { value: partFormats.short })
    const form = produceForm(console, { topic: 't', decoder })
    await form.submit({ key: '65', value: '66' })
    await produceForm(console, { topic: 't' }).submit({ key: '', value: '43' })
    expect(await kafka.read('t')).toMatchObject([
      { key: '\0\0\0A', value: '\0B' },
      { key: null, value: 'C' },
    ])
    expect(form.fields.slice(0, 2).map(({ label }) => label)).toEqual([
      'Key (int)',
      'Value (short)',
    ])
    await expect(form.submit({ key: 'x', value: '1' })).rejects.toThrow(
      'The key must be a whole number',
    )
  }))
