import { splitCommas } from '../../base/split-commas.ts'

/** `max.connections.per.ip.overrides`, such as `127.0.0.1:200,localhost:100`. */
const pattern = /^(.+?)\s*:\s*(\d+)$/

/** The limit of each address or name. */
export function connectionOverrides(text: string): Map<string, number> {
  return new Map(
    splitCommas(text).flatMap((part) => {
      const [, name, count] = pattern.exec(part) ?? []
      return name === undefined ? [] : [[name, Number(count)] as const]
    }),
  )
}

/** Null: the text is valid. */
export function connectionOverridesFault(text: string): string | null {
  const wrong = splitCommas(text).find((part) => !pattern.test(part))
  return wrong === undefined
    ? null
    : `max.connections.per.ip.overrides: ${wrong} is not ADDRESS:COUNT`
}
