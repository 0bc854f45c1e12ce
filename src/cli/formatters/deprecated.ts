import type { ToolOption } from '../option-names.ts'
import type { Options } from '../options/options.ts'

/** Like Kafka's tool, prints the note to stdout, among the records. */
export function reportDeprecated(
  options: Options,
  old: ToolOption,
  current: string,
  out: (text: string) => void,
): void {
  if (!options.has(old)) return
  out(
    `Option --${old} is deprecated and will be removed in a future version. Use --${current} instead.\n`,
  )
}
