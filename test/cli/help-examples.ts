import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../support/project.ts'

/** The examples of the CLI's help that aren't for one particular shell. */
export function listHelpExamples(): string[] {
  const directory = join(projectRoot, 'docs/reference/cli')
  return readdirSync(directory)
    .flatMap(
      (name) => readFileSync(join(directory, name), 'utf8').match(/^```sh\n[\s\S]*?^```$/gm) ?? [],
    )
    .flatMap((block) => block.split('\n').filter((line) => /^[^#`]*jackdaw /.test(line)))
    .filter((line) => !line.includes('completion bash'))
}
