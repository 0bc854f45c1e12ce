import { addBrokerCommand, removeBrokerCommand } from '../commands/add-remove-broker/declaration.ts'
import { applyCommand } from '../commands/apply/declaration.ts'
import { archivedCommand } from '../commands/archived/declaration.ts'
import { brokerCommand } from '../commands/broker/declaration.ts'
import {
  checkpointCommand,
  revertCommand,
  rollbackCommand,
} from '../commands/checkpoint/declaration.ts'
import { clientConfigCommand } from '../commands/client-config/declaration.ts'
import { clustersCommand } from '../commands/clusters/declaration.ts'
import { completionCommand } from '../commands/completion/declaration.ts'
import { consumeCommand } from '../commands/consume/declaration.ts'
import { copyCommand } from '../commands/copy/declaration.ts'
import { deliveriesCommand } from '../commands/deliveries/declaration.ts'
import { doctorCommand } from '../commands/doctor/declaration.ts'
import { drillCommand } from '../commands/drill/declaration.ts'
import { exportCommand } from '../commands/export/declaration.ts'
import { failCommand } from '../commands/fail/declaration.ts'
import { findCommand } from '../commands/find/declaration.ts'
import { graduateCommand } from '../commands/graduate/declaration.ts'
import { lagCommand } from '../commands/lag/declaration.ts'
import { logsCommand } from '../commands/logs/declaration.ts'
import { produceCommand } from '../commands/produce/declaration.ts'
import { redriveCommand } from '../commands/redrive/declaration.ts'
import { registryCommand, serveSchemasCommand } from '../commands/registry/declaration.ts'
import { resetCommand } from '../commands/reset/declaration.ts'
import { runCommand } from '../commands/run/declaration.ts'
import { schemasCommand } from '../commands/schemas/declaration.ts'
import { kafkaRunClassCommand, shimsCommand } from '../commands/shims/declaration.ts'
import {
  killCommand,
  pauseCommand,
  resumeCommand,
  watchPausedCommand,
} from '../commands/signals/declaration.ts'
import { startCommand, superviseCommand } from '../commands/start/declaration.ts'
import { statusCommand } from '../commands/status/declaration.ts'
import { restartCommand, stopCommand } from '../commands/stop/declaration.ts'
import { topCommand } from '../commands/top/declaration.ts'
import { uiCommand } from '../commands/ui/declaration.ts'
import { userCommand } from '../commands/user/declaration.ts'
import { whyCommand } from '../commands/why/declaration.ts'
import { type Command, isShorthand, type Shorthand } from '../options/command.ts'
import { connectOptions } from '../options/shared-options.ts'

const declared: readonly (Command | Shorthand)[] = [
  startCommand,
  superviseCommand,
  stopCommand,
  restartCommand,
  statusCommand,
  logsCommand,
  resetCommand,
  brokerCommand,
  addBrokerCommand,
  removeBrokerCommand,
  registryCommand,
  serveSchemasCommand,
  produceCommand,
  consumeCommand,
  findCommand,
  redriveCommand,
  schemasCommand,
  applyCommand,
  exportCommand,
  deliveriesCommand,
  archivedCommand,
  lagCommand,
  whyCommand,
  topCommand,
  uiCommand,
  runCommand,
  checkpointCommand,
  revertCommand,
  rollbackCommand,
  failCommand,
  drillCommand,
  killCommand,
  pauseCommand,
  resumeCommand,
  watchPausedCommand,
  copyCommand,
  graduateCommand,
  clustersCommand,
  userCommand,
  clientConfigCommand,
  doctorCommand,
  shimsCommand,
  kafkaRunClassCommand,
  completionCommand,
]

const findParent = (command: Command | Shorthand): string | undefined =>
  isShorthand(command) ? undefined : command.parent

const topLevel = declared.filter((command) => findParent(command) === undefined)

/** Jackdaw's own commands, in the order of the help. */
export const commands: readonly (Command | Shorthand)[] = topLevel.map((command) => {
  const nested = listNested(command.name)
  if (isShorthand(command) || nested.length === 0) return command
  return { ...command, subcommands: [...(command.subcommands ?? []), ...nested] }
})

/** The top-level commands that the overview, completion and the reference pages offer. */
export const documentedCommands = commands.filter(({ group }) => group !== undefined)

/** The rows of a group in the list of all commands, each followed by its own subcommands. */
export const listCommandRows = (group: string): (readonly [name: string, summary: string])[] =>
  declared
    .filter((command) => command.group === group)
    .flatMap((command) => [
      [[findParent(command) ?? [], command.name].flat().join(' '), command.summary] as const,
      ...(isShorthand(command) ? [] : (command.subcommands ?? [])).map(
        ({ name, summary }) => [`${command.name} ${name}`, summary] as const,
      ),
    ])

/** A parent for the commands that are nested in a Kafka tool, as in `share-groups archived`. */
export function findToolCommands(tool: string): Command | undefined {
  const subcommands = listNested(tool)
  if (subcommands.length === 0) return undefined
  return { name: tool, summary: '', examples: [], shared: connectOptions, subcommands }
}

export const findOwnCommand = (name = ''): Command | Shorthand | undefined =>
  commands.find((command) => command.name === name) ?? findToolCommands(name)

function listNested(parent: string): Command[] {
  return declared.filter((command): command is Command => findParent(command) === parent)
}
