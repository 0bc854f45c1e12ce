import { expect, test } from 'vitest'
import { describeTakenPort } from '../../src/broker/network/port-taken.ts'

test('the command that frees a port quotes the home of its cluster', () => {
  const files = ['/my cluster/data/1/__cluster_metadata-0/00000000000000000000.log']
  expect(describeTakenPort(9092, { pid: 7, name: 'node', files })).toContain(
    `run "jackdaw stop --home '/my cluster'"`,
  )
})
