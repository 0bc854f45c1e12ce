/** What each command that reads records exits with, for each way in which it can miss some. */
import { expect, test } from 'vitest'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'

const commands = {
  consume: 'jackdaw consume t --to end',
  'consume with a group': 'jackdaw consume t -g g --to end',
  'consume --exec': 'jackdaw consume t -g g',
  find: 'jackdaw find t',
  copy: 'jackdaw copy t --as copied --to-bootstrap-server 127.0.0.1:19091 --yes --no-groups',
  redrive: 'jackdaw redrive t --send-to u --execute',
  export: 'jackdaw export',
}
type Command = keyof typeof commands

/** `says` shows that the command has met the fact. A string says why the fact doesn't apply. */
type Cell =
  | string
  | { before?: string; with?: string; says: RegExp; code: 1 | 2 }
  | { before?: string; with?: string; says: RegExp; code: 0; because: string }

interface Fact {
  readonly given: string
  readonly cells: Record<Command, Cell>
}

const noRecords = 'It reads no records.'
const decoding = '--registry http://registry.invalid --output objects'
const readEarlier = `quiet jackdaw produce t a; quiet ${commands['consume with a group']}; quiet ${commands.copy}`
const withSchema = `write v.avsc '{"type":"record","name":"V","fields":[{"name":"n","type":"int"}]}';
  quiet feed '{"n":1}\\n' | jackdaw produce t --schema v.avsc`
const throughProfile = {
  before: `write jackdaw/clusters.json '{"staging":{"bootstrap.servers":"127.0.0.1:19091"}}'; SCHEMA_REGISTRY_URL=`,
  with: '--cluster staging',
}

const onlyFor = (reason: string) =>
  Object.fromEntries(Object.keys(commands).map((name) => [name, reason])) as Record<Command, Cell>

// biome-ignore format: one cell per line
const facts: Record<string, Fact> = {
  'records were deleted before they were read': {
    given: `${readEarlier}; quiet feed 'b\\nc\\nd\\n' | jackdaw produce t;
      write cut.json '{"partitions":[{"topic":"t","partition":0,"offset":3}]}'; quiet delete-records --offset-json-file cut.json`,
    cells: {
      consume: { with: '-p 0 --offset 1', says: /deleted|begins|starts/, code: 1 },
      'consume with a group': { says: /2 records .*deleted/, code: 1 },
      'consume --exec': { says: /2 records .*deleted/, code: 1 },
      find: { with: 'value~[bd]', says: /\bd\b/, code: 0, because: 'It searches what the topic has now, and has no earlier position.' },
      copy: { says: /deleted up to 2 records \(offsets 1 to 2\)/, code: 1 },
      redrive: { says: /Sent 1 record/, code: 0, because: 'It sends the letters that the topic has now. A filter leaves holes in its journal, so a hole is no loss.' },
      export: noRecords,
    },
  },
  'records were deleted from a partition that was empty at the last run': {
    given: `quiet jackdaw topics --alter --topic t --partitions 2; quiet jackdaw produce t a --partition 0; quiet ${commands.copy};
      quiet feed 'b\\nc\\nd\\n' | jackdaw produce t --partition 1;
      write cut.json '{"partitions":[{"topic":"t","partition":1,"offset":2}]}'; quiet delete-records --offset-json-file cut.json`,
    cells: {
      ...onlyFor('Only a copy keeps a position in a partition that it has read nothing from.'),
      copy: { says: /t-1: .* deleted up to 2 records \(offsets 0 to 1\)/, code: 1 },
    },
  },
  "another machine's cluster has schemas, and no registry is named": {
    given: withSchema,
    cells: {
      ...onlyFor('Only an export promises the schemas of its topics.'),
      export: { ...throughProfile, says: /avro:/, code: 0, because: 'It reads them from _schemas.' },
    },
  },
  "another machine's _schemas can't be read": {
    given: `${withSchema}; fault Fetch TOPIC_AUTHORIZATION_FAILED _schemas`,
    cells: {
      ...onlyFor('Only an export promises the schemas of its topics.'),
      export: { ...throughProfile, says: /part: schemas/, code: 1 },
    },
  },
  "another machine's cluster has no _schemas": {
    given: 'quiet jackdaw produce t a',
    cells: {
      ...onlyFor('Only an export promises the schemas of its topics.'),
      export: { ...throughProfile, says: /^topics:/, code: 0, because: 'Nothing shows that it has schemas.' },
    },
  },
  'records are behind an open transaction': {
    given: 'quiet jackdaw produce t a; transaction open t b; quiet jackdaw produce t c',
    cells: {
      consume: { says: /open transaction/, code: 0, because: 'The end of a committed read is the last stable offset.' },
      'consume with a group': { says: /open transaction/, code: 0, because: 'The group commits before the transaction, so the next run reads on.' },
      'consume --exec': { says: /open transaction/, code: 0, because: 'The group commits before the transaction, so the next run reads on.' },
      find: { with: 'value=c', says: /\bc\b/, code: 0, because: 'It also searches uncommitted records, so it finds the match.' },
      copy: { says: /open transaction .*held back up to 2 records/, code: 1 },
      redrive: { says: /holds back up to 2 dead letters/, code: 0, because: 'The letters stay in their topic, and the next run sends them.' },
      export: noRecords,
    },
  },
  "a record can't be decoded": {
    given: `quiet feed '{"value":{"n":1}}\\n{"value":{"base64":"AAAAAGMC"}}\\n' | jackdaw produce t --input jsonl`,
    cells: {
      consume: { with: decoding, says: /Schema 99 not found/, code: 1 },
      'consume with a group': { with: decoding, says: /Schema 99 not found/, code: 1 },
      'consume --exec': { with: decoding, says: /Schema 99 not found/, code: 1 },
      find: { with: '$.n=2', says: /incomplete/, code: 2 },
      copy: { says: /Copied 2 records/i, code: 0, because: 'It copies the bytes unchanged.' },
      redrive: { with: '--where $.n=1', says: /can't be decoded/, code: 1 },
      export: noRecords,
    },
  },
  'the registry is unreachable': {
    given: `${withSchema}; registry stop`,
    cells: {
      consume: { with: decoding, says: /ECONNREFUSED/, code: 1 },
      'consume with a group': { with: decoding, says: /ECONNREFUSED/, code: 1 },
      'consume --exec': { with: decoding, says: /ECONNREFUSED/, code: 1 },
      find: { with: '$.n=1', says: /ECONNREFUSED/, code: 2 },
      copy: { with: '--from-registry http://registry.invalid', says: /ECONNREFUSED/, code: 1 },
      redrive: { with: '--where $.n=1', says: /ECONNREFUSED/, code: 1 },
      export: { says: /part: schemas/, code: 1 },
    },
  },
}

for (const [fact, { given, cells }] of Object.entries(facts)) {
  for (const [command, cell] of Object.entries(cells)) {
    if (typeof cell === 'string') continue
    test(`${command} exits with ${cell.code} if ${fact}`, async () => {
      const shell = new Shell(await SimulatedCluster.start(1, {}))
      expect(await shell.run(`quiet jackdaw topics create t u; ${given}`)).toEqual([])
      const last = command === 'consume --exec' ? '--exec load' : ''
      const line = [cell.before, commands[command as Command], cell.with, last]
        .filter(Boolean)
        .join(' ')
      const output = (await shell.run(line)).join('\n')
      expect(Number(/\[(\d+)\]$/.exec(output)?.[1] ?? 0), output).toBe(cell.code)
      expect(output).toMatch(cell.says)
    })
  }
}
