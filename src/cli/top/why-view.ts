/** The answer of `jackdaw why` for a topic, a group or the whole cluster. */
import { timeText } from '../../base/format.ts'
import type { Answer, ShownFinding } from '../../inspect/why/cause.ts'
import { listDetailLines } from '../../inspect/why/finding-lines.ts'
import { folded } from '../output/characters.ts'
import { errorText } from './form.ts'
import type { Area, Grid, Style } from './grid.ts'
import { type Line, Pages } from './pages.ts'
import type { Console, KeyHelp, View } from './view.ts'

export class WhyView implements View {
  readonly title = 'Diagnosis'
  readonly keys: readonly KeyHelp[] = [
    { keys: 'y', short: 'refresh', help: 'run the diagnosis again' },
  ]
  readonly #console: Console
  readonly #asked: string | null
  readonly #pages = new Pages()
  /** Null while the cluster is asked. A text says why there is no answer. */
  #answer: Answer | string | null = null
  #at = 0

  constructor(console: Console, asked: string | null) {
    this.#console = console
    this.#asked = asked
    void this.#ask()
  }

  async #ask(): Promise<void> {
    const { cluster, where, clock, redraw } = this.#console
    this.#answer = null
    try {
      const { explainInConsole } = await import('../../inspect/why/explain.ts')
      this.#answer = await explainInConsole(cluster, this.#asked, where)
    } catch (error) {
      this.#answer = errorText(error)
    }
    this.#at = clock.now()
    redraw()
  }

  draw(grid: Grid, area: Area): void {
    const answer = this.#answer
    const text = (given: string, style: Style = {}, indent = ''): Line[] =>
      folded(given, area.width - indent.length).map((line) => [{ text: indent + line, style }])
    const about = this.#asked ?? 'the whole cluster'
    if (answer === null || typeof answer === 'string') {
      const tone = answer === null ? 'dim' : 'bad'
      return this.#pages.draw(grid, area, text(answer ?? `Checking ${about} …`, { tone }))
    }
    const age = timeText(Math.max(1000, this.#console.clock.now() - this.#at))
    const command = (given: string) => text(given, { tone: 'good' }, '   ')
    const describe = (finding: ShownFinding, mark = ''): Line[] => [
      ...text(mark + finding.text, { isBold: true }),
      ...listDetailLines(finding).flatMap((line) => text(line, {}, '   ')),
      ...command(finding.command),
      [],
    ]
    const newsTone = answer.gaps.length > 0 ? 'bad' : answer.faults.length > 0 ? 'warning' : 'good'
    this.#pages.draw(grid, area, [
      ...text(`${about}, ${age} ago`, { tone: 'dim' }),
      ...answer.faults.flatMap((fault) => describe(fault)),
      ...(answer.causes.length === 0 || answer.gaps.length > 0
        ? [
            ...text(answer.news, { tone: newsTone }),
            ...(answer.checked === undefined ? [] : text(answer.checked, { tone: 'dim' })),
            [],
          ]
        : []),
      ...answer.causes.flatMap((cause) => describe(cause)),
      ...answer.notes.flatMap((note) => describe(note, 'Note: ')),
      ...answer.limits.flatMap((limit) => [...text(limit, { tone: 'dim' }), []]),
      ...(answer.possible.length === 0 ? [] : text("Causes that a broker can't detect:")),
      ...answer.possible.flatMap((each) => [
        ...text(each.text, {}, '   '),
        ...command(`  ${each.command}`),
      ]),
    ])
  }

  press(key: string): boolean {
    if (key !== 'y') return this.#pages.press(key)
    if (this.#answer !== null) void this.#ask()
    return true
  }

  scroll(lines: number): void {
    this.#pages.scroll(lines)
  }

  focus() {
    return {}
  }
}
