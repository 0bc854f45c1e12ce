type Environment = Record<string, string>

export function check(name: string, body: () => unknown): Promise<boolean>
export function emptyFolder(name: string): string
export function install(folder: string, packages: string[]): Promise<void>
export function mainJob(options: {
  folder: string
  command: string[]
  env: Environment
}): Promise<void>
export function run(
  folder: string,
  file: string,
  args: string[],
  options?: { env: Environment },
): Promise<string>
export function fails(
  folder: string,
  command: string[],
  args: string[],
  expected: RegExp,
  env?: Environment,
): Promise<void>
