import { spawn } from 'node:child_process'
import { dirname } from 'node:path'

/** The directory stays in use until the last broker and the schema registry have exited. */
const script = `const remove = (attempts) => {
  try { fs.rmSync(process.argv[1], { recursive: true, force: true }) }
  catch { if (attempts > 0) setTimeout(remove, 200, attempts - 1) }
}
remove(150)`

/** Windows can't delete a process's working directory or its locks, so another process does it. */
export function removeAfterExit(directory: string): void {
  spawn(process.execPath, ['-e', script, directory], {
    cwd: dirname(directory),
    detached: true,
    stdio: 'ignore',
    windowsHide: true,
  })
}
