/**
 * The program that "jackdaw start" runs in the background. With the single argument
 * `--attached=FOLDER`, the broker ends with the process that started it, and removes the folder. An
 * empty name means that there is no folder to remove. Such a broker loads its code while its
 * starter prepares the home, and then gets its arguments as a line of JSON on its standard input.
 */
import { deferred } from '../base/deferred.ts'
import { endWithStarter, reportReady } from '../host/lifeline.ts'
import { type AttachedStart, run } from './main.ts'

const args = process.argv.slice(2)
const [, folder] = /^--attached=(.*)$/s.exec(args[0] ?? '') ?? []
void (folder === undefined ? run(args) : runAttached(folder)).then((code) => process.exit(code))

async function runAttached(folder: string): Promise<number> {
  const { promise: stopRequest, resolve: requestStop } = deferred<void>()
  const { args, format }: AttachedStart = JSON.parse(await endWithStarter(folder, requestStop))
  const temporaryHome = folder || undefined
  return run(args, { isAttached: true, temporaryHome, format, stopRequest, onRunning: reportReady })
}
