import { addBrokerCommand, removeBrokerCommand } from '../commands/add-remove-broker/declaration.ts'
import { applyCommand } from '../commands/apply/declaration.ts'
import { brokerCommand } from '../commands/broker/declaration.ts'
import { checkpointCommand, rollbackCommand } from '../commands/checkpoint/declaration.ts'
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
import { givenUpCommand } from '../commands/given-up/declaration.ts'
import { graduateCommand } from '../commands/graduate/declaration.ts'
import { lagCommand } from '../commands/lag/declaration.ts'
import { logsCommand } from '../commands/logs/declaration.ts'
import { produceCommand } from '../commands/produce/declaration.ts'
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
import type { Command, Shorthand } from '../options/command.ts'

/** Jackdaw's own commands, in the order of the help. */
export const commands: readonly (Command | Shorthand)[] = [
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
  schemasCommand,
  applyCommand,
  exportCommand,
  deliveriesCommand,
  givenUpCommand,
  lagCommand,
  whyCommand,
  topCommand,
  uiCommand,
  runCommand,
  checkpointCommand,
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
