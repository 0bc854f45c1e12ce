/** HTML templates that escape every value, unless it's the result of another template. */
import { escapeMarkup } from './text.ts'

export interface Markup {
  readonly source: string
}

/** `false` and null stand for nothing, so that conditions can be written inline. */
type Content = Markup | string | number | false | null | readonly Content[]

export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return {
    source: parts.reduce((source, part, index) => source + render(values[index - 1]!) + part),
  }
}

function render(content: Content): string {
  if (content === false || content === null) return ''
  if (typeof content !== 'object') return escapeMarkup(String(content))
  return 'source' in content ? content.source : content.map(render).join('')
}
