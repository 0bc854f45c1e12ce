import { expect, test } from 'vitest'
import { parsePath, pathText } from '../../../src/ui/web/paths.ts'

test.each([
  ['/', '', []],
  ['/topics/orders/partitions', '', ['topics', 'orders', 'partitions']],
  ['/groups/a%2Fb%20c', '', ['groups', 'a/b c']],
  ['/topics/clusters', '', ['topics', 'clusters']],
  ['/clusters/staging', 'staging', []],
  ['/clusters/%2Fhomes%2Fother/topics/orders', '/homes/other', ['topics', 'orders']],
])('the path %s names a cluster and a view', (text, clusterId, parts) => {
  expect(parsePath(text)).toEqual({ clusterId, parts })
  expect(pathText({ clusterId, parts })).toBe(text)
})

test('a percent sign that encodes nothing stands for itself', () => {
  expect(parsePath('/groups//100%/').parts).toEqual(['groups', '100%'])
})
