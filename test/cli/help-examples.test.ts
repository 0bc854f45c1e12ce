/** The rules of docs/guides/windows.md. `powershell.test.ts` checks them with the real parser. */
import { expect, test } from 'vitest'
import { listHelpExamples } from './help-examples.ts'

function breaksOnWindows(line: string): boolean {
  const words = line.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g) ?? []
  return words.some((word) => {
    if (['|', '>', '>>', '&&', '||'].includes(word)) return false
    const expandable = word.replace(/'[^']*'|("[^"]*")/g, '$1')
    const unquoted = expandable.replace(/"[^"]*"/g, '')
    return /^\S*[<>|&^]\S*$/.test(word) || /[$`]/.test(expandable) || /^@|[(){}]/.test(unquoted)
  })
}

test.each([
  ['jackdaw produce orders < access.log', 'PowerShell has no input redirection'],
  ["jackdaw consume orders --where '$.total>=100'", 'cmd.exe gets the argument without quotes'],
  ['jackdaw consume "$topic"', 'PowerShell expands the variable'],
  ['jackdaw produce orders {id:7}', 'PowerShell takes braces for a script block'],
])('%s is recognized as a mistake, because %s', (line) => {
  expect(breaksOnWindows(line)).toBe(true)
})

test("the examples of the CLI's help mean the same in PowerShell", () => {
  const examples = listHelpExamples()
  expect(examples.length).toBeGreaterThan(100)
  expect(examples.filter(breaksOnWindows)).toEqual([])
})
