/** Finds a JavaScript comment in JSON, which the YAML parser would take for data. */
import { type Document, isScalar, visit } from 'yaml'
import { isJson } from '../../record-json/json-text.ts'

/** A JavaScript comment, a YAML comment, a string, a bracket or a run of other JSON. */
const token =
  /(\/\/.*|\/\*[\s\S]*?\*\/)|(#.*)|"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[\s,:\d.+Eaeflnrstu-]+/y

/** Unquoted YAML such as `//host/path` looks the same, so a comment needs more evidence. */
export function findJsonComment(
  text: string,
  documents: readonly Document[],
): { offset: number; message: string } | null {
  if (!/\/[/*]/.test(text)) return null
  const offset = scanJson(text, 0, { isWhole: true }) ?? findInYaml(text, documents)
  if (offset < 0) return null
  return {
    offset,
    message: `JSON has no ${text.slice(offset, offset + 2)} comments; remove this one`,
  }
}

/** Looks at each `{…}`, which is either JSON, or has a key that begins like a comment. */
function findInYaml(text: string, documents: readonly Document[]): number {
  let offset = -1
  for (const document of documents) {
    visit(document, {
      Map(_, { flow, range, items }) {
        if (!flow || !range) return undefined
        const inJson = scanJson(text, range[0], { isWhole: false })
        const keys = items.flatMap(({ key }) => (isScalar(key) && key.range ? [key.range] : []))
        const key = keys.find(([start, end]) => /^\/[/*](\s|.*[\n\r])/.test(text.slice(start, end)))
        offset = inJson ?? key?.[0] ?? -1
        return offset >= 0 ? visit.BREAK : inJson === null ? undefined : visit.SKIP
      },
    })
    if (offset >= 0) break
  }
  return offset
}

/** The offset of the first comment, or −1 without one. Null if the rest isn't JSON. */
function scanJson(text: string, start: number, { isWhole }: { isWhole: boolean }): number | null {
  const parts: string[] = []
  let [depth, commentOffset] = [0, -1]
  token.lastIndex = start
  do {
    const match = token.exec(text)
    if (match === null) return null
    const [part, comment, yamlComment] = match
    if (comment !== undefined && commentOffset < 0) commentOffset = match.index
    if ((comment ?? yamlComment) === undefined) parts.push(part)
    depth += Number(part === '{' || part === '[') - Number(part === '}' || part === ']')
  } while (isWhole ? token.lastIndex < text.length : depth > 0)
  // A file with comments often has trailing commas too, which YAML allows.
  const json = parts.join('').replace(/,(?=\s*[}\]])/g, '')
  return json.includes('"') && isJson(json) ? commentOffset : null
}
