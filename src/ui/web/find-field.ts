/** Finds a field in JSON that a user has typed, to point at a mistake. */

const tokens = /"(?:\\.|[^"\\])*"|[[\]{},:]|[^\s[\]{},:"]+/g

/** The start and end of the value at a path such as `items[3].price`, or of its first bracket. */
export function findField(json: string, path: string): [start: number, end: number] | null {
  const steps: (string | number)[] = []
  let isName = false
  for (const { 0: token, index } of json.matchAll(tokens)) {
    const last = steps.at(-1)
    if (token === ':') isName = false
    else if (token === '}' || token === ']') {
      steps.pop()
      isName = false
    } else if (token === ',') {
      if (typeof last === 'number') steps[steps.length - 1] = last + 1
      else isName = true
    } else if (isName) steps[steps.length - 1] = token.slice(1, -1)
    else {
      const here = steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
      if (here.join('').replace(/^\./, '') === path) return [index, index + token.length]
      isName = token === '{'
      if (token === '{' || token === '[') steps.push(isName ? '' : 0)
    }
  }
  return null
}
