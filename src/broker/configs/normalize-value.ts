import { brokerConfig } from '../../protocol/configs/effective.ts'
import { type Config, own, parseConfig } from '../../protocol/configs.ts'
import { ownConfigs } from './jackdaw-configs.ts'

/** A setting's value in a form to compare. A text that doesn't parse, such as `${env:NAME}`, stays. */
export function normalizeValue(name: string, text: string | undefined): string | undefined {
  const config: Config<unknown> | undefined = brokerConfig(name) ?? own(ownConfigs, name)
  if (config === undefined) return text?.replace(/^(true|false)$/i, (word) => word.toLowerCase())
  if (text === undefined) return String(config.default ?? '')
  const parsed = parseConfig(config, text)
  return parsed.ok ? String(parsed.value) : text
}
