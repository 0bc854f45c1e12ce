/** Checks each address of the schema registry that a profile or a settings file names. */
import { terminalText } from '../../../base/terminal-text.ts'
import { UserError } from '../../../base/user-error.ts'
import {
  RegistryError,
  type RegistryServer,
  SchemaRegistry,
} from '../../../registry/client/schema-registry.ts'
import { isCutOff } from '../../../wire/reasons.ts'
import { applyProfile, findNamedServers } from '../../connect/find-registry.ts'
import type { Finding } from '../../connect/reachability.ts'
import type { NamedCluster } from '../../connect/settings/named-clusters.ts'
import type { TargetOptions } from '../../connect/target.ts'
import type { Machine } from '../../run/machine.ts'

/** `profile` has the route to test, which may differ from the saved one. */
export async function* examineRegistry(
  options: TargetOptions,
  profile: NamedCluster,
  machine: Machine,
): AsyncGenerator<Finding> {
  let servers: RegistryServer[]
  try {
    servers = await applyProfile(await findNamedServers(options, machine), profile)
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    const advice = terminalText(error.message)
    yield { verdict: 'bad', text: "the schema registry's settings are invalid", advice }
    return
  }
  for (const server of servers) yield await examineServer(server)
}

async function examineServer(server: RegistryServer): Promise<Finding> {
  const registry = `the schema registry at ${server.url}`
  try {
    await new SchemaRegistry([server]).listSubjects()
    return { verdict: 'good', text: `${registry} responds` }
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const advice = error.message
    // Such a user may still be allowed to read the schemas of its own topics.
    if (String(error.errorCode).startsWith('403')) {
      const text = `${registry} responds, but doesn't let this user list subjects`
      return { verdict: 'good', isWarning: true, text, advice }
    }
    return {
      verdict: 'bad',
      text: `${registry} can't be used`,
      advice,
      mayNeedRoute: isCutOff(error),
    }
  }
}
