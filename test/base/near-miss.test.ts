import { expect, test } from 'vitest'
import { findNearMiss } from '../../src/base/near-miss.ts'

test.each([
  ['ordres', 'orders', true, 'swapped letters'],
  ['biling', 'billing', true, 'a missing letter'],
  ['order', 'orders', true, 'the singular'],
  ['Orders', 'orders', true, 'another case'],
  ['order_events', 'order-events', true, 'another separator'],
  ['shop.paymnets.v1', 'shop.payments.v1', true, 'a typo in one word'],
  ['orders', 'orders', false, 'the name exists'],
  ['orders-2', 'orders-1', false, 'a series'],
  ['orders2', 'orders', false, 'the second of a series'],
  ['orders-us', 'orders-eu', false, 'another region'],
  ['topicB', 'topicA', false, 'another letter as a label'],
  ['orders-west', 'orders-east', false, 'another short word'],
  ['orders-dlq', 'orders', false, 'a suffix'],
  ['b', 'a', false, 'all short names are alike'],
])('%s beside %s is a near miss: %s (%s)', (name, existing, isNear) => {
  expect(findNearMiss(name, ['unrelated', existing])).toBe(isNear ? existing : null)
})
