/** Reads a controller's configuration file, to add the controller to the quorum as a voter. */
import { join } from 'node:path'
import { splitCommas } from '../../../base/split-commas.ts'
import type { Endpoint, Voter } from '../../../client/admin/quorum.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { readProperties } from '../../connect/settings/file.ts'

type Properties = ReadonlyMap<string, string>

const question = 'Is this a valid controller configuration file?'

export function controllerOf(properties: Properties): Voter & { endpoints: Endpoint[] } {
  const id = controllerId(properties)
  const directoryId = directoryIdIn(metadataDirectory(properties))
  return { id, directoryId, endpoints: endpointsOf(properties) }
}

function controllerId(properties: Properties): number {
  const text = properties.get('node.id')
  if (text === undefined)
    throw new ToolError(`node.id not found in configuration file. ${question}`)
  const id = Number(text)
  if (id < 0) throw new ToolError(`node.id was negative in configuration file. ${question}`)
  if (!(properties.get('process.roles') ?? '').includes('controller')) {
    throw new ToolError(
      `process.roles did not contain 'controller' in configuration file. ${question}`,
    )
  }
  return id
}

function metadataDirectory(properties: Properties): string {
  const own = properties.get('metadata.log.dir')
  if (own !== undefined) return own
  const logs = properties.get('log.dirs') ?? properties.get('log.dir')
  const first = logs?.split(',')[0]?.trim()
  if (first !== undefined && first !== '') return first
  throw new ToolError(`Neither metadata.log.dir nor log.dirs were found. ${question}`)
}

function directoryIdIn(directory: string): string {
  const found = metaProperties(directory).get('directory.id')
  if (found === undefined) throw new ToolError(`No directory id found in ${directory}`)
  return found
}

function metaProperties(directory: string): Properties {
  try {
    return readProperties(join(directory, 'meta.properties'))
  } catch {
    throw new ToolError(`Unable to read meta.properties from ${directory}`)
  }
}

function endpointsOf(properties: Properties): Endpoint[] {
  const listeners = new Map(
    splitCommas(properties.get('advertised.listeners') ?? properties.get('listeners')).map(
      (text) => {
        const [, name = '', host = '', port = ''] =
          /^(.*):\/\/\[?([^\]]*)\]?:(\d+)$/.exec(text) ?? []
        return [name, { name, host: host === '' ? 'localhost' : host, port: Number(port) }]
      },
    ),
  )
  return splitCommas(properties.get('controller.listener.names')).map((name) => {
    const found = listeners.get(name)
    if (found !== undefined) return found
    throw new ToolError(`Cannot find information about controller listener name: ${name}`)
  })
}
