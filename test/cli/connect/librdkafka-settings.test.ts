import { expect, test } from 'vitest'
import { findPartitioner } from '../../../src/cli/connect/settings/librdkafka-partitioners.ts'
import { translateLibrdkafkaSettings } from '../../../src/cli/connect/settings/librdkafka-settings.ts'

const translate = (name: string, value: string) =>
  translateLibrdkafkaSettings(new Map([[name, value]]))

test.each(['auto.commit.enable', 'topic.auto.commit.enable', 'topic.enable.auto.commit'])(
  "%s, which is for librdkafka's legacy consumer, doesn't stop a group's commits",
  (name) => expect(translate(name, 'false').has('enable.auto.commit')).toBe(false),
)

test.each([
  ['compression.codec', 'GZIP', 'compression.type', 'gzip'],
  ['compression.codec', '2', 'compression.type', undefined],
  ['topic.compression.codec', 'inherit', 'compression.type', undefined],
  ['request.required.acks', '-1', 'acks', '-1'],
  ['request.required.acks', '2', 'acks', undefined],
])('%s=%s sets %s to %s', (name, value, javaName, expected) => {
  expect(translate(name, value).get(javaName)).toBe(expected)
})

test("a partitioner that librdkafka doesn't have is ignored", () => {
  expect(findPartitioner(translate('partitioner', 'default'))).toBeNull()
})
