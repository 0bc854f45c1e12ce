/** The whole logs that lie in `-stray` folders. Copies of cut records have no topic ID. */
import type { Disk } from '../../host/disk.ts'
import { readTopicId } from './directory-files.ts'
import type { LogDirectory } from './log-directory.ts'
import { parseFolder } from './names.ts'
import { attempt } from './partition-folders.ts'

export class StrayFolders {
  readonly #paths = new Map<string, string>()

  constructor(disk: Disk, directories: readonly LogDirectory[]) {
    for (const directory of directories) {
      attempt(directory, () => {
        for (const name of disk.names(directory.path)) this.#add(disk, directory.path, name)
      })
    }
  }

  #add(disk: Disk, root: string, name: string): void {
    const [folder, path] = [parseFolder(name), `${root}/${name}`]
    if (folder?.state !== 'stray') return
    try {
      this.#paths.set(`${readTopicId(disk, path)} ${folder.partition}`, path)
    } catch {
      // The broker doesn't use this folder, so whatever is wrong with it must not stop a start.
    }
  }

  find(topicId: string, partition: number): string | null {
    return this.#paths.get(`${topicId} ${partition}`) ?? null
  }
}
