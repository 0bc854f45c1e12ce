/** Normalizes a request's path and query by resolving contexts and aliases. */
import { Refusal } from './refusal.ts'
import type { RegistryState } from './state.ts'
import { anyContext, contextPrefix, normalizeSubject, resolveSubject } from './subject-name.ts'

export interface Target {
  readonly segments: readonly string[]
  readonly query: URLSearchParams
}

/** Throws a Refusal. */
export function parseTarget(state: RegistryState, target: string): Target {
  const [path = '', ...query] = target.split('?')
  const segments = path.split('/').filter(Boolean).map(decode)
  return resolveAlias(
    state,
    resolveContext({ segments, query: new URLSearchParams(query.join('?')) }),
  )
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw new Refusal(400, `The path has a wrong percent-encoding: ${segment}`)
  }
}

const isIdLookup = ([first, second]: readonly string[]): boolean =>
  first === 'schemas' && second === 'ids'

/** `/contexts/.c1/subjects/s` is `/subjects/:.c1:s`. */
function resolveContext({ segments, query }: Target): Target {
  const [first, name, ...rest] = segments
  if (first !== 'contexts' || name === undefined) return { segments, query }
  const prefix = contextPrefix(parseContext(name))
  if (rest.length === 0) return { segments: prefix === '' ? [] : [first, prefix], query }
  const qualify = (text: string) =>
    text.startsWith(':.') || text.startsWith(anyContext) ? text : prefix + text
  const [kind] = rest
  if (isIdLookup(rest)) query.set('subject', qualify(query.get('subject') ?? ''))
  if (rest.length === 1 && (kind === 'schemas' || kind === 'subjects')) {
    query.set('subjectPrefix', qualify(query.get('subjectPrefix') ?? ''))
  }
  if (kind === 'config' || kind === 'mode') {
    const scope = qualify(rest[1] ?? '')
    return { segments: scope === '' ? [kind] : [kind, scope], query }
  }
  return { segments: changeSubject(rest, qualify), query }
}

function parseContext(text: string): string {
  const name = text.replace(/^:/, '').replace(/:$/, '')
  if (name.includes(':')) throw new Refusal(400, `Context name '${name}' cannot contain a colon`)
  return name.startsWith('.') ? name : `.${name}`
}

function changeSubject(
  segments: readonly string[],
  change: (subject: string) => string,
): readonly string[] {
  const at = segments.indexOf('subjects') + 1
  return at === 0 ? segments : segments.map((each, index) => (index === at ? change(each) : each))
}

/** Replaces an alias with its subject. Config and mode requests still address the alias itself. */
function resolveAlias(state: RegistryState, { segments, query }: Target): Target {
  const replace = (text: string) => {
    const subject = normalizeSubject(text)
    const alias = subject === '' ? undefined : state.settings.get(subject)?.alias
    return alias ? resolveSubject(subject, alias) : text
  }
  if (isIdLookup(segments)) query.set('subject', replace(query.get('subject') ?? ''))
  return { segments: changeSubject(segments, replace), query }
}
