/**
 * Lists of tests. A line names CLASS, CLASS#METHOD, or CLASS#METHOD[N] for one run of a method. A
 * reason may follow after a tab.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../support/project.ts'

export const suiteDirectory = join(projectRoot, 'test', 'kafka-tests')

export const getListPath = (name: string): string => join(suiteDirectory, 'lists', `${name}.txt`)

/** Maps each name to its reason. */
export const readList = (name: string): Map<string, string> => readListFile(getListPath(name))

function readListFile(path: string): Map<string, string> {
  const lines = readFileSync(path, 'utf8').split('\n')
  return new Map(
    lines
      .filter((line) => line !== '' && !line.startsWith('#'))
      .map((line) => [line.split('\t')[0]!, line.split('\t')[1] ?? '']),
  )
}

/** Each argument is one of our lists, a file, or the name of a test. */
export const resolveNames = (args: readonly string[]): string[] =>
  args.flatMap((arg) => {
    const path = [getListPath(arg), arg].find((candidate) => existsSync(candidate))
    return path === undefined ? [arg] : [...readListFile(path).keys()]
  })

export const covers = (whole: string, part: string): boolean =>
  part === whole || part.startsWith(`${whole}#`) || part.startsWith(`${whole}[`)
