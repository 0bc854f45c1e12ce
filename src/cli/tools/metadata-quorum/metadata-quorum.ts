import { describeCluster, unregisterController } from '../../../client/admin/cluster.ts'
import { addRaftVoter, describeQuorum, removeRaftVoter } from '../../../client/admin/quorum.ts'
import {
  exceptionOf,
  illegalArgument,
  isException,
  ofRequest,
  textOf,
} from '../../../compat/exceptions.ts'
import { parseUuid } from '../../../compat/java/uuid.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { readProperties } from '../../connect/settings/file.ts'
import { show } from '../../output/show.ts'
import { type Command, commandTool } from '../../run/command-tool.ts'
import { terse, traced } from '../../run/reports.ts'
import { controllerOf } from './controller-file.ts'
import type { MetadataQuorumOption } from './declaration.ts'
import { metadataQuorumDeclaration } from './declaration.ts'
import { quorumStatus, replicaRows, shownReplicas, shownStatus } from './view.ts'

const describe: Command<MetadataQuorumOption> = async ({ options, withCluster, form }) => {
  const [status, replication] = [options.has('status'), options.has('replication')]
  const isReadable = options.has('human-readable')
  if (status && replication) {
    throw new ToolError(
      'Only one of --status or --replication should be specified with describe sub-command',
    )
  }
  if (!status && !replication) {
    throw new ToolError(
      'One of --status or --replication must be specified with describe sub-command',
    )
  }
  if (status && isReadable) {
    throw new ToolError('The option --human-readable is only supported along with --replication')
  }
  await withCluster(async (cluster, machine) => {
    const quorum = await describeQuorum(cluster)
    if (replication) {
      const now = isReadable || form === 'table' ? machine.clock.now() : null
      return show(shownReplicas(replicaRows(quorum), { now }), { form, machine })
    }
    const { clusterId } = await describeCluster(cluster)
    await show(shownStatus(quorumStatus(quorum, clusterId)), { form, machine })
  })
}

const addController: Command<MetadataQuorumOption> = async ({ options, withCluster }) => {
  const file = options.text('command-config')
  if (file === undefined) {
    throw new ToolError(
      'You must supply the configuration file of the controller you are adding when using add-controller.',
    )
  }
  const controller = controllerOf(readProperties(file))
  await withCluster(async (cluster, { stdout }) => {
    const isDry = options.has('dry-run')
    if (!isDry) await addRaftVoter(cluster, controller)
    const { id, directoryId, endpoints } = controller
    const places = endpoints.map(
      ({ name, host, port }) => `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`,
    )
    stdout.write(
      `${isDry ? 'DRY RUN of adding' : 'Added'} controller ${id} with directory id ${directoryId} and endpoints: ${places.join(', ')}\n`,
    )
  })
}

const removeController: Command<MetadataQuorumOption> = async ({ options, withCluster }) => {
  const id = options.integer('controller-id')!
  if (id < 0) throw new ToolError(`Invalid negative --controller-id: ${id}`)
  const directoryId = directoryOf(options.text('controller-directory-id')!)
  await withCluster(async (cluster, { stdout }) => {
    const isDry = options.has('dry-run')
    const unregisters = options.has('unregister')
    const explain = (failed: string, { message }: Error) =>
      new ToolError(
        `${failed} ${id}: ${message}. To unregister the controller from the cluster, run ` +
          `\`kafka-cluster.sh unregister-controller --id ${id}\`.`,
      )
    if (!isDry) {
      await removeRaftVoter(cluster, { id, directoryId }).catch((error) => {
        const isNoVoter = ['UNSUPPORTED_VERSION', 'VOTER_NOT_FOUND'].includes(error.error)
        throw unregisters && isNoVoter ? explain('Failed to remove KRaft voter', error) : error
      })
    }
    stdout.write(
      `${isDry ? 'DRY RUN of removing ' : 'Removed '} KRaft controller ${id} with directory id ${directoryId}\n`,
    )
    if (!unregisters) return
    if (!isDry) {
      await unregisterController(cluster, id).catch((error) => {
        throw explain('Failed to unregister controller', error)
      })
    }
    stdout.write(`${isDry ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${id}\n`)
  })
}

function directoryOf(text: string): string {
  try {
    return parseUuid(text)
  } catch (error) {
    if (!isException(error)) throw error
    throw terse(
      illegalArgument(`Failed to parse --controller-directory-id: ${textOf(error)}`, error.message),
    )
  }
}

function failure(error: unknown): unknown {
  if (exceptionOf(error) === 'java.nio.file.NoSuchFileException') {
    return terse(
      illegalArgument(`Properties file ${textOf(error)} does not exists!`, describeError(error)),
    )
  }
  return traced(ofRequest(error))
}

export const tool = commandTool(metadataQuorumDeclaration, {
  commands: {
    describe,
    'add-controller': addController,
    'remove-controller': removeController,
  },
  failure,
})
