/** A suggestion means what the typed command meant, or says how it differs. */
import { expect, test } from 'vitest'
import { correct } from '../../../src/cli/program/guesses/correct.ts'
import { listSamples } from '../../support/guess-samples.ts'
import { scriptedMachine } from '../machine.ts'

async function advise(line: string): Promise<{ command: string | null; notes: string }> {
  const words = [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word)
  const correction = await correct(words, scriptedMachine())
  return { command: correction?.command ?? null, notes: correction?.notes.join('\n') ?? '' }
}

const trim = `echo '{"partitions":[{"topic":"d","partition":0,"offset":5}]}' | jackdaw delete-records --offset-json-file /dev/stdin`

test.each([
  ['delete message d -p 0 -o 5', "can't delete a single record"],
  ['topics rm record d -p0 -o5', "can't delete a single record"],
  ['clear messages d --offset=5 -p 0', "can't delete a single record"],
  ['groups remove one from bill', 'would delete the group "bill" itself'],
  ['groups remove --cluster x one from bill', 'would delete the group "bill" itself'],
  ['remove one from group bill', 'would delete the group "bill" itself'],
  ['groups rm all except bill', 'would delete the group "bill" itself'],
  ['delete from orders', 'would delete the topic "orders" itself'],
  ['delete topic t in staging', 'would delete the topic "staging" itself'],
  ['delete offsets t from g', '"g" as its TOPIC'],
  ['send hello to o', '"o" as its TEXT'],
  ['send hello topic o', '"o" as its TEXT'],
  ['tombstone k1 in o', '"o" as its TEXT'],
  ['search for hello in t', '"t" as its TEXT'],
  ['lag on t for g', '"t" as its GROUP'],
  ['read t from beginning', '"beginning" as its TOPIC'],
  ['tail t from 5', '"5" as its N'],
  ['load a.txt to t', '"t" as its FILE'],
  ['topics create t --compact=false', '--compact=false has no equivalent'],
  ['topics create t --compact false', '--compact false has no equivalent'],
  ['create topic t with 3 partitions', 'would take "3" as its N'],
  ['topics delete t.* --force=false', '--force=false has no equivalent'],
  ['groups reset g --to end --noconfirm=0', '--noconfirm=0 has no equivalent'],
  ['topic delete --all=false', 'topics delete -h'],
  ['groups reset g --to 1622505600000000000 --execute', 'looks like a time'],
  ['groups reset g --to 162250560000000 --execute', 'looks like a time'],
  ['groups reset g 1622505600000 --execute', 'looks like a time'],
  ['seek g to 1622505600', 'looks like a time'],
  ['produce t -S : --file a --file b', 'once for each --file'],
  ['-P -t t -k x -Z', 'each would be a tombstone'],
  ["produce t -f '%k{hex} %v\\n'", '--key-format'],
  ['find --grep x', ''],
])('jackdaw %s gets no command, which would do something else', async (line, note) => {
  expect(await advise(line)).toEqual({ command: null, notes: expect.stringContaining(note) })
})

test.each([
  ['produce kf --separator=# --file=a.txt', "produce kf --key-separator '#' < a.txt"],
  ['produce kf --file - -S :', 'produce kf --key-separator :'],
  ["produce t v -H 'Accept: text/html'", 'produce t v --header Accept=text/html'],
  ["produce t v --headers 'a: b,c= d'", "produce t v --header a=b --header 'c= d'"],
  ["find t --header 'src: web'", 'find t --where header.src=web'],
  ['clusters add -b h:1 self', 'clusters add self h:1'],
  ['connect h:1', 'clusters add NAME h:1'],
  ['find --grep x t', 'find t x'],
  ['send lights on', 'produce lights on'],
  ['send admin hello', 'produce admin hello'],
  ['search t for kafka', 'find t kafka'],
  ['delete topics a and b', 'topics delete a b'],
])('jackdaw %s keeps every word and its role in jackdaw %s', async (line, command) => {
  expect((await advise(line)).command).toBe(`jackdaw ${command}`)
})

test.each([
  ['topic trim-prefix d -o 5 -p 0', trim],
  ['delete records d --offset 0=5', trim],
  ['delete messages d --before 5 -p 0', trim],
  ["produce t -f '%k %v\\n'", "jackdaw produce t --key-separator ' '"],
  ['-P -t t -K: -Z', 'jackdaw produce t --input plain -K: -Z'],
  ['topics create t --compact=true', 'jackdaw topics create t --config cleanup.policy=compact'],
  ['topics create t --compact=1', 'jackdaw topics create t --config cleanup.policy=compact'],
  ['delete offsets of g from t', 'jackdaw consumer-groups --delete-offsets --group g --topic t'],
  ['seek audit to 4', 'jackdaw groups reset audit --to-offset 4'],
  ['seek audit to 5000000000', 'jackdaw groups reset audit --to-offset 5000000000'],
  ['groups reset g --to 1622505600', 'jackdaw groups reset g --to-datetime 1622505600'],
  ['lag of g on t', 'jackdaw lag g --topic t'],
  ['search t for hello', 'jackdaw find t hello'],
  ['delete offsets of g for t', 'jackdaw consumer-groups --delete-offsets --group g --topic t'],
  ['reset offsets for g on t to 4', 'jackdaw groups reset g --topic t --to-offset 4'],
  ['send to o hello', 'jackdaw produce o hello'],
  ['last 5 from orders', 'jackdaw consume orders --tail 5'],
  ['load t from a.txt', 'jackdaw produce t < a.txt'],
  ['config set t retention.ms to 5', 'jackdaw topics alter t --config retention.ms=5'],
  ['set replication factor of t to 3', 'jackdaw topics alter t --replication-factor 3'],
  ['list of topics', 'jackdaw topics list'],
  ['up kafka', 'jackdaw start'],
])('jackdaw %s is understood', async (line, command) => {
  expect((await advise(line)).command).toBe(command)
})

test.each([
  ['-P -t t -K:', /blank lines.*partitioner=consistent_random/],
  ['-P -t t -k a file.bin', /partitioner=consistent_random/],
  ['-G g t -o beginning', /commits nothing/],
  ['produce t --tombstone -k a', /reads no input.*-Z/],
  ['consume t --idle-timeout 5', /milliseconds/],
])('the suggestion for jackdaw %s says how it differs', async (line, note) => {
  expect(await advise(line)).toEqual({
    command: expect.stringMatching(/^jackdaw /),
    notes: expect.stringMatching(note),
  })
})

test.each([
  ['purge d', 'deletes all records of the topic d.'],
  ['topic trim-prefix d -o 5 -p 0', 'deletes all records before offset 5 in partition 0 of d, and'],
  ['topic trim d -o 5', 'deletes all records before offset 5 in partition PARTITION of d, and'],
  ['delete-records --ofset-json-file a.json', 'deletes all records before the offsets in a.json.'],
  ['topics rm a b', 'deletes the topics a and b, with all records.'],
  ['delete all topics', 'deletes every topic that matches .*, with all records.'],
  ['topics delete a.b --force', 'deletes the topic a.b, with all records.'],
  ['groups rm g', 'deletes the group g, with all committed offsets.'],
  ['groups delete --all-groups --force', 'deletes all groups,'],
  ['group offset-delete g -t t -p 0', 'deletes the offsets of the group g in partition 0 of t.'],
  ['share-groups --delete-offsets -g g -t t', 'deletes the offsets of the group g in the topic t.'],
  ['groups reset g --to end -y', 'moves the offsets of the group g in all topics to the end,'],
  ['groups reset g --by -2 -e -t t', 'moves the offsets of the group g in the topic t by -2.'],
  ['groups reset g 4 --execute', 'moves the offsets of the group g in all topics to offset 4.'],
])('the suggestion for jackdaw %s says that it %s', async (line, effect) => {
  expect((await advise(line)).notes.slice(0, effect.length + 5)).toBe(`That ${effect}`)
})

test('of all rows, exactly those that delete or move something say so', async () => {
  const changes = /delete-records|(topics|groups) delete|--delete-offsets|groups reset .*--execute/
  const samples = await listSamples()
  expect(samples.filter(({ command }) => changes.test(command ?? '')).length).toBeGreaterThan(10)
  for (const { typed, command } of samples) {
    const [first = ''] = (await correct(typed, scriptedMachine()))?.notes ?? []
    const saysSo = /^That (deletes (all|every|the (topic|group|offsets))|moves the offsets)/
    expect(saysSo.test(first), `${command}\n${first}`).toBe(changes.test(command ?? ''))
  }
})
