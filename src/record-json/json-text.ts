/**
 * Splits JSON without changing its text. Numbers keep all their digits, and duplicate members are
 * kept. Except for `isJson`, the functions need valid JSON.
 */

export type Member = { readonly name: string; readonly text: string }

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** The members of an object. Their values stay as text. */
export function membersOf(object: string): Member[] {
  const members: Member[] = []
  for (let at = afterBlanks(object, afterBlanks(object, 0) + 1); object[at] === '"'; ) {
    const nameEnd = stringEnd(object, at)
    const name = JSON.parse(object.slice(at, nameEnd)) as string
    const start = afterBlanks(object, afterBlanks(object, nameEnd) + 1)
    const end = valueEnd(object, start)
    members.push({ name, text: object.slice(start, end) })
    at = afterSeparator(object, end)
  }
  return members
}

/** The elements of an array as text. */
export function elementsOf(array: string): string[] {
  const elements: string[] = []
  for (let at = afterBlanks(array, afterBlanks(array, 0) + 1); array[at] !== ']'; ) {
    const end = valueEnd(array, at)
    elements.push(array.slice(at, end))
    at = afterSeparator(array, end)
  }
  return elements
}

/** Removes the blanks between the parts. */
export function withoutBlanks(json: string): string {
  return respaced(json, (sign) => sign)
}

/** Whether two texts only differ in blanks and in how their strings are escaped. */
export function isSameJson(a: string, b: string): boolean {
  const respell = (token: string) =>
    token.includes('\\') ? JSON.stringify(JSON.parse(token)) : token
  return respaced(a, respell) === respaced(b, respell)
}

/** Puts the value on one line, with a blank after each comma and colon. */
export function spaced(json: string): string {
  return respaced(json, (sign) => (sign === ',' || sign === ':' ? `${sign} ` : sign))
}

/** `written` gets each string, and each other character that isn't blank. */
function respaced(json: string, written: (token: string) => string): string {
  const parts: string[] = []
  for (let at = afterBlanks(json, 0); at < json.length; at = afterBlanks(json, at)) {
    const end = json[at] === '"' ? stringEnd(json, at) : at + 1
    parts.push(written(json.slice(at, end)))
    at = end
  }
  return parts.join('')
}

function afterBlanks(json: string, from: number): number {
  let at = from
  while (' \n\r\t'.includes(json[at] ?? '.')) at++
  return at
}

/** The position after the string that begins at `start`. */
function stringEnd(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); ; end = json.indexOf('"', end + 1)) {
    let backslashes = 0
    while (json[end - 1 - backslashes] === '\\') backslashes++
    if (backslashes % 2 === 0) return end + 1
  }
}

function valueEnd(json: string, start: number): number {
  let depth = 0
  for (let at = start; ; ) {
    const char = json[at]!
    if (char === '"') at = stringEnd(json, at)
    else if (char === '{' || char === '[') {
      depth++
      at++
    } else if (char === '}' || char === ']') {
      depth--
      at++
    } else if (depth > 0) at++
    else return scalarEnd(json, at)
    if (depth === 0) return at
  }
}

function scalarEnd(json: string, start: number): number {
  let at = start
  while (at < json.length && !' \n\r\t,]}'.includes(json[at]!)) at++
  return at
}

/** The position of the next member or element, or of the closing bracket. */
function afterSeparator(json: string, valueEnd: number): number {
  const at = afterBlanks(json, valueEnd)
  return json[at] === ',' ? afterBlanks(json, at + 1) : at
}
