import { expect, test } from 'vitest'
import { matchOf } from '../../../src/inspect/messages/match.ts'
import { partView } from '../../../src/inspect/messages/message-view.ts'
import type { MessageFilter } from '../../../src/inspect/messages/types.ts'

const value = `{"orderId":"order-17","createdAt":"2026-12-24","customer":{"name":"Jörg Müller"},
  "lines":[{"sku":7}],"total":31.5}`
const record = {
  key: partView(Buffer.from('customer-9')),
  value: partView(Buffer.from(value)),
  headers: [{ key: 'trace', value: partView(Buffer.from('t-99')) }],
}

test.each<[string, MessageFilter, string | null]>([
  [
    'a text far in the value',
    { text: 'müller', ignoresCase: true },
    'value: …ustomer":{"name":"Jörg [Müller]',
  ],
  ['a text at the beginning', { text: 'order-1' }, 'value: {"orderId":"[order-1]'],
  [
    'a text with signs of a pattern',
    { text: '{"sku":7}]' },
    'value: …örg Müller"}, "lines":[[{"sku":7}]]',
  ],
  ['a text in the key', { text: 'customer-9' }, 'key: [customer-9]'],
  ['a text in a header', { text: 't-9' }, 'header: trace=[t-9]'],
  [
    'a member with a text',
    { where: ['$.customer.name=Jörg Müller'] },
    'value: …026-12-24","customer":{["name":"Jörg Müller"]',
  ],
  [
    'a member with a number',
    { where: ['$.total>=30'] },
    'value: …}, "lines":[{"sku":7}],["total":31.5]',
  ],
  [
    'an element of an array',
    { where: ['$.lines[0].sku=7'] },
    'value: …rg Müller"}, "lines":[{["sku":7]',
  ],
  ['a header', { where: ['header.trace~^t'] }, 'header: [trace=t-99]'],
  ['a key', { where: ['key~\\d$'] }, 'key: customer-[9]'],
  ['another offset', { where: ['offset>3'] }, null],
  ['a value that is not there', { where: ['$.total!=3'] }, null],
])('a search for %s shows the place', (_, filter, shown) => {
  const found = matchOf(record, filter)
  expect(found && `${found.part}: ${found.before}[${found.text}]`).toBe(shown)
})
