/** Diagnoses the observations that `npm run situations -- --record` made with real clients. */
import { describe, expect, test } from 'vitest'
import { diagnose } from '../../src/inspect/why/diagnose.ts'
import { situations } from './catalogue.ts'
import { describeFinding, judge, loadRecording, runsOn } from './judge.ts'

describe.each(['jackdaw', 'apache'] as const)('on %s', (broker) => {
  const goal = broker === 'jackdaw' ? 'gets the right diagnosis' : 'gets no false cause'
  test.each(situations.filter((situation) => runsOn(situation, broker)))(
    `$name ${goal}`,
    (situation) => {
      const facts = loadRecording(situation.name, broker)
      expect(facts, 'the recording').not.toBeNull()
      const diagnosis = diagnose(facts!)
      const { falseCauses, isRight } = judge(situation, diagnosis, broker)
      const found = [...diagnosis.causes, ...diagnosis.notes].map(describeFinding).join('\n\n')
      expect(falseCauses.map(describeFinding)).toEqual([])
      for (const { command } of diagnosis.notes)
        expect(command.join(' ')).not.toMatch(
          /--(execute|alter|add|remove|create|delete)|abort |force/,
        )
      if (broker === 'jackdaw') expect(isRight, found).toBe(true)
    },
  )
})
