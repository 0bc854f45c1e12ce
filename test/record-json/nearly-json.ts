import fc from 'fast-check'

const edits = [...'{}[],:"\\ \n\t0-+.eE1u/xé\0', '', 'true', 'nul', '\\u12', '\\ud800']

/** Valid JSON in several layouts, half of it with a small edit that may or may not break it. */
export const nearlyJson = fc
  .tuple(
    fc.jsonValue({ maxDepth: 3 }),
    fc.constantFrom('', '', ' ', '\t'),
    fc.option(fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom(...edits)), { freq: 2 }),
  )
  .map(([value, indent, edit]) => {
    const text = JSON.stringify(value, null, indent)
    if (edit === null) return text
    const at = edit[0] % (text.length + 1)
    return text.slice(0, at) + edit[2] + text.slice(at + edit[1])
  })
