import { expect, test } from 'vitest'
import { translateLibrdkafkaSettings } from '../../../src/cli/connect/settings/librdkafka-settings.ts'

const translate = (name: string, value: string) =>
  translateLibrdkafkaSettings(new Map([[name, value]]))

test.each(['auto.commit.enable', 'topic.auto.commit.enable', 'topic.enable.auto.commit'])(
  "%s, which is for librdkafka's legacy consumer, doesn't stop a group's commits",
  (name) => expect(translate(name, 'false').has('enable.auto.commit')).toBe(false),
)
