/** Every way to break a local cluster, as data. `stage.ts` plays a row on three brokers. */
import { splitSlow } from '../../support/slow.ts'

/** What the victim does for the row's topic and group. It has no other of these roles. */
export type Role = 'controller' | 'leader' | 'coordinator' | 'follower'

export interface Breakage {
  readonly name: string
  /**
   * Shell commands. They can use $VICTIM, $OTHER and $THIRD (broker IDs), $TOPIC and $CLIENT. An
   * empty line breaks nothing.
   */
  readonly line: string
  /** The default is `leader`. Unless it's `leader`, $OTHER leads the topic's only partition. */
  readonly role?: Role
  /** How many brokers have a replica. The default is three. */
  readonly replicaCount?: 1 | 2
  readonly minIsr?: number
  /** What the cluster does about the line, which `settle` waits for. */
  readonly reaction?: 'fencing' | 'move'
  /** What a screen has to say. Null if nothing is broken, so that none may raise an alarm. */
  readonly named: RegExp | null
  /** Whether `status` exits with 1. An injected fault alone doesn't make it. */
  readonly failsStatus: boolean
  /** Acknowledged records are gone afterwards. */
  readonly losesRecords?: true
  readonly needsSmallDisk?: true
}

const roles: readonly Role[] = ['controller', 'leader', 'coordinator', 'follower']
const always = '--times 999999'

const harmless = (name: string, line: string): Breakage => ({
  name,
  line,
  named: null,
  failsStatus: false,
})

const injected = (name: string, words: string): Breakage => ({
  name,
  line: `jackdaw fail ${words}`,
  named: /jackdaw fail --end/,
  failsStatus: false,
})

const absent = (name: string, line: string, named: RegExp): Breakage => ({
  name,
  line,
  named,
  reaction: 'fencing',
  failsStatus: true,
})

const inEachRole = (what: string, line: string, named: RegExp): Breakage[] =>
  roles.map((role) => ({ ...absent(`the ${role} is ${what}`, line, named), role }))

const noMajority = (name: string, line: string, named: RegExp): Breakage => ({
  name,
  line,
  named,
  role: 'follower',
  failsStatus: true,
})

const stopped = /is (stopped|down|offline)/
const paused = /is (paused|down|offline)/
const cutOff = /is cut off/

/** The throttle is far below the size of the partition, so the move lasts until it's lifted. */
const move = [
  `seq -f %01000g 4000 | jackdaw produce $TOPIC`,
  `echo '{"partitions":[{"topic":"'$TOPIC'","partition":0,"replicas":['$VICTIM,$THIRD']}]}' > move.json`,
  'jackdaw reassign-partitions --execute --reassignment-json-file move.json --throttle 1024',
].join(' && ')

/** A broker only measures its disk again after a few megabytes, so those have to be written. */
const fillDisk = [
  'jackdaw topics --create --topic ballast --replica-assignment $VICTIM',
  // Records are refused below 8 MiB, and the brokers need some of the rest for their own state.
  `fallocate -l $(( $(df -k --output=avail "$JACKDAW_HOME" | tail -1) - 7500 ))KiB "$JACKDAW_HOME/filler"`,
  'while printf %0900000d 0 | jackdaw produce ballast --producer-property retries=0; do :; done',
].join(' && ')

export const breakages: readonly Breakage[] = [
  harmless('nothing is broken', ''),
  harmless('a client is disconnected', 'jackdaw fail --disconnect $CLIENT'),
  harmless('a fault has ended', 'jackdaw fail Produce --hold && jackdaw fail --end'),
  harmless(
    'a fault is used up',
    'jackdaw fail ListGroups --delay 1ms && jackdaw consumer-groups --list',
  ),
  { ...harmless('min.insync.replicas is above the replication factor', ''), minIsr: 5 },
  { ...harmless('a replica is being added', move), replicaCount: 2, reaction: 'move' },

  injected('writes get an error', `Produce NOT_ENOUGH_REPLICAS ${always} --topic $TOPIC`),
  injected('writes are delayed', `Produce --delay 500ms ${always}`),
  injected('writes are held', 'Produce --hold'),
  injected('writes are held for a time', 'Produce --hold --for 10m'),
  injected('writes get no response', `Produce --drop-response ${always}`),
  injected("one client's fetches are held", 'Fetch --hold --client $CLIENT'),
  injected('commits get an error', `OffsetCommit COORDINATOR_NOT_AVAILABLE ${always}`),
  injected('all brokers are slow', '--slow 50ms'),
  injected('the leader is slow', '--slow 200ms --broker $VICTIM'),

  ...inEachRole('killed', 'jackdaw kill --hard $VICTIM', stopped),
  ...inEachRole('paused', 'jackdaw pause $VICTIM', paused),
  ...inEachRole('cut off', 'jackdaw fail --cut-off $VICTIM --from brokers', cutOff),
  absent(
    'the leader is cut off from everybody',
    'jackdaw fail --cut-off $VICTIM --from everybody',
    cutOff,
  ),
  {
    ...absent('the only replica is stopped', 'jackdaw kill $VICTIM', /no leader|offline/),
    replicaCount: 1,
  },
  {
    ...absent('too few replicas are in sync', 'jackdaw kill $VICTIM', /writes with acks=all/),
    role: 'follower',
    minIsr: 3,
  },
  {
    ...absent(
      'writes are held while a follower is stopped',
      'jackdaw fail Produce --hold && jackdaw kill $VICTIM',
      /jackdaw fail --end/,
    ),
    role: 'follower',
  },

  noMajority('the majority is killed', 'jackdaw kill --hard $VICTIM $THIRD', /lost its majority/),
  noMajority('the majority is paused', 'jackdaw pause $VICTIM $THIRD', /lost its majority/),
  noMajority(
    'the majority is cut off',
    'jackdaw fail --cut-off $VICTIM && jackdaw fail --cut-off $THIRD',
    cutOff,
  ),

  {
    name: "the only replica's directory is deleted",
    line: 'jackdaw stop $VICTIM && rm -r "$JACKDAW_HOME/data/$VICTIM" && jackdaw start $VICTIM',
    replicaCount: 1,
    named: /data was lost/i,
    failsStatus: true,
    losesRecords: true,
  },
  {
    name: 'the disk is full',
    line: fillDisk,
    named: /disk.* is full/,
    failsStatus: true,
    needsSmallDisk: true,
  },
]

/** Tags all rows but these as slow. A row takes several seconds, so each test picks its own. */
export function splitBreakages(namesInCi: readonly string[]) {
  const unknown = namesInCi.filter((name) => !breakages.some((row) => row.name === name))
  if (unknown.length > 0) throw new Error(`there is no row "${unknown[0]}"`)
  return splitSlow(breakages, ({ name }) => !namesInCi.includes(name))
}
