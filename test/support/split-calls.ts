/** The words of each command in a pipeline, without quotes and redirections. */
export function splitCalls(line: string): string[][] {
  const calls: string[][] = [[]]
  for (const [word] of line.matchAll(/[<>] \S+|(?:'[^']*'|"[^"]*"|[^\s'"])+/g)) {
    if (word === '|' || word === '&&') calls.push([])
    else if (!/^[<>] /.test(word))
      calls.at(-1)!.push(word.replaceAll(/'([^']*)'|"([^"]*)"/g, '$1$2'))
  }
  return calls
}
