/** Finds a JavaScript comment in JSON, which the YAML parser would take for data. */
import { type Document, visit } from 'yaml'
import { isJson } from '../../record-json/json-text.ts'

/** A JavaScript comment, a YAML comment, a string, a bracket or a run of other JSON. */
const token =
  /(\/\/.*|\/\*[\s\S]*?\*\/)|(#.*)|"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[\s,:\d.+Eaeflnrstu-]+/y

/** Unquoted YAML such as `//host/path` looks the same, so the text around it has to be JSON. */
export function findJsonComment(
  text: string,
  documents: readonly Document[],
): { offset: number; message: string } | null {
  if (!/\/[/*]/.test(text)) return null
  let offset = scanJson(text, 0, { isWhole: true })
  for (const document of offset === null ? documents : []) {
    visit(document, {
      Map(_, { flow, range }) {
        const found = flow && range ? scanJson(text, range[0], { isWhole: false }) : null
        if (found === null) return undefined
        offset = found
        return found < 0 ? visit.SKIP : visit.BREAK
      },
    })
    if (offset !== null && offset >= 0) break
  }
  if (offset === null || offset < 0) return null
  const start = text.slice(offset, offset + 2)
  return { offset, message: `JSON has no ${start} comments; remove this one, or begin it with #` }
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
