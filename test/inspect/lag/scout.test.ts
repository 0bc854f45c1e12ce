import { expect, test } from 'vitest'
import { done, failed } from '../../../src/client/result.ts'
import { scout } from '../../../src/inspect/lag/scout.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'

type Answer = 'offsets' | 'blank' | 'denied'

async function play(
  count: number,
  answer: (index: number) => Answer,
  hasTime = true,
  name: (index: number) => string = String,
) {
  const batches: Answer[][] = []
  const ids = Array.from({ length: count }, (_, index) => name(index))
  const denial = failed(new KafkaError('GROUP_AUTHORIZATION_FAILED'))
  const ask = async (batch: readonly string[]) => {
    const answers = batch.map((id) => answer(ids.indexOf(id)))
    batches.push(answers)
    return new Map(
      batch.map((id, at) => [
        id,
        answers[at] === 'denied' ? denial : done(answers[at] === 'offsets'),
      ]),
    )
  }
  const hasStopped = await scout(ids, ask, () => hasTime)
  const tally = (wanted: Answer) => batches.flat().filter((found) => found === wanted).length
  const misses = tally('denied') + tally('blank')
  return { hasStopped, batches: batches.length, measured: tally('offsets'), misses }
}

test.each<[string, number, (index: number) => Answer, object]>([
  ['healthy groups take two batches', 2000, () => 'offsets', { batches: 2, measured: 2000 }],
  ['ten groups take one', 10, () => 'offsets', { batches: 1, measured: 10 }],
  ['ten denials end it', 503, () => 'denied', { hasStopped: true, misses: 10 }],
  ['ten groups without offsets end it', 503, () => 'blank', { hasStopped: true, misses: 10 }],
  [
    "the user's own groups are measured",
    503,
    (index) => (index < 3 ? 'offsets' : 'denied'),
    { hasStopped: true, measured: 3, misses: 10 },
  ],
  [
    "a clean start of the list doesn't release the rest",
    515,
    (index) => (index < 15 ? 'offsets' : 'denied'),
    { hasStopped: true, measured: 15, misses: 15 },
  ],
  [
    'one denied group costs no other its lag',
    2000,
    (index) => (index === 0 ? 'denied' : 'offsets'),
    { hasStopped: false, measured: 1999 },
  ],
  [
    "scattered groups without offsets don't end it",
    2000,
    (index) => (index % 4 === 0 ? 'blank' : 'offsets'),
    { hasStopped: false, measured: 1500 },
  ],
])('%s', async (_, count, answer, expected) => {
  expect(await play(count, answer)).toMatchObject(expected)
})

test('small batches end when the time is up, which is not a stop for denials', async () => {
  const answer = (index: number) => (index === 0 ? 'denied' : 'offsets')
  expect(await play(100, answer, false)).toMatchObject({ hasStopped: false, batches: 1 })
})

test.each([40, 500])(
  "%i listeners without offsets don't cost other groups their lag",
  async (count) => {
    const others = ['billing', 'mail', 'search', 'shipping', 'stock', 'tax']
    const name = (index: number) => others[index - count] ?? `anonymous.${index.toString(16)}`
    const answer = (index: number) => (index < count ? 'blank' : 'offsets')
    const { measured, misses } = await play(count + others.length, answer, true, name)
    expect(measured).toBe(others.length)
    expect(misses).toBeLessThanOrEqual(40)
  },
)
