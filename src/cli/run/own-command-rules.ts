/**
 * Every way in which Jackdaw's own commands and short forms act differently from the Kafka tools
 * that they run, with or without a terminal. `npm run docs` copies this table to the CLI reference.
 */
import { isOwnCommand } from './audience.ts'
import type { Machine } from './machine.ts'

export const ownCommandRules = {
  takeValues: '`produce` takes values as arguments, and `-` for standard input',
  detectInput: '`produce` detects the format of its input instead of assuming plain lines',
  checkInput: '`produce` checks the start of its input before it sends the first record',
  refuseInvalidText:
    '`produce` refuses lines and arguments that aren’t UTF-8, instead of storing U+FFFD',
  refuseExpired:
    '`produce` refuses records that are older than their topic’s `retention.ms`, except in a temporary cluster',
  outlastBadLines:
    '`produce` goes on after a line of a flowing input that is too large or isn’t UTF-8',
  failOnLoss:
    '`produce` exits with 1 if a deleted key keeps a value or its lookup fails, or if it has sent an expired record or invalid text',
  findDeletedKeys:
    '`produce` sends the tombstones of its input to the partitions that have their keys’ values',
  drainPipe: '`produce` sends what is already in a pipe when it gets a signal',
  keepCodecProperty:
    '`produce` obeys `--command-property compression.type=…`, unless you pass `--compression-codec`',
  takeTopicLists: '`consume` and `topics create` take several topics, also separated by commas',
  refuseIllegalNames: '`consume` refuses a name that no topic can have',
  avoidGroups: '`consume` only joins a group if you name one',
  neverCreateTopics: '`consume` never creates a topic',
  readCommitted: '`consume` leaves out aborted records, unless the output format marks them',
  findAborted: '`consume` reports the aborted records in its output',
  readNewPartitions: '`consume` notices a new partition within five seconds, and reads all of it',
  readLag:
    '`consume` starts at the oldest record where its group’s commit was deleted, or is missing in a topic with other commits',
  keepFailedRecord: "`consume` doesn't commit a record that it couldn't print",
  refuseDeleted:
    '`consume` with a group and an end refuses to go past records that were deleted unread, unless you set `auto.offset.reset`',
  requireDecoding:
    '`consume` fails at a record that stays undecoded despite `--registry` or a key or value format',
  reportCommits: '`consume` says so if it fails after it has committed printed records',
  abandonCommit: "`consume` doesn't wait for an unreachable broker to commit after a signal",
  limitFirstContact:
    '`consume --timeout-ms` waits that long for the first broker, but at least five seconds',
  takeNamesLiterally:
    '`topics list`, `describe`, `alter` and `delete` never take a legal topic name, such as `app.log`, for a pattern',
  requireEveryName:
    '`topics delete` and `groups delete` delete nothing unless each of their names exists',
  refuseMistaken:
    '`groups` and `topics` refuse an ignored option that would have narrowed a change or kept a copy',
} as const

export const follows = (
  _rule: keyof typeof ownCommandRules,
  machine: Pick<Machine, 'verb'>,
): boolean => isOwnCommand(machine)
