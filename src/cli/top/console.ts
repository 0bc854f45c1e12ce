/**
 * The console: the state of the cluster at the top, one view below it, and the available keys in
 * the last line. It draws into a grid and receives keys, but does not use the terminal itself.
 */

import { plural, timeText } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Clock } from '../../host/clock.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'
import { describeFaultCount, formatFindingView, judge } from '../../inspect/findings/finding.ts'
import { formatGroupCount } from '../../inspect/hidden.ts'
import { formatOutage } from '../../inspect/judgment.ts'
import type { ClusterView, LocalBrokers } from '../../inspect/types.ts'
import type { Tone } from '../../inspect/watch/columns.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import { cutEnd, folded, widthOf } from '../output/characters.ts'
import { wrapProse } from '../output/prose.ts'
import { BrokersView } from './brokers-view.ts'
import { errorText, Form } from './form.ts'
import { type Area, Grid, type Style } from './grid.ts'
import { GroupsView } from './groups-view.ts'
import { HelpView } from './help-view.ts'
import type { InputEvent } from './keys.ts'
import { LineInput } from './line-input.ts'
import { TopicsView } from './topics-view.ts'
import type { Console, FormOptions, KeyHelp, View, Watched } from './view.ts'
import { listKeys } from './view.ts'
import { WhyView } from './why-view.ts'

export interface ConsoleOptions {
  readonly watch: Watched
  readonly cluster: Cluster
  readonly where?: ConnectOptions
  readonly findSubjects?: Console['findSubjects']
  readonly decoder: RecordDecoder
  readonly local: LocalBrokers | null
  readonly clock: Clock
  readonly isUnicode: boolean
  /** Called when something has changed. */
  readonly redraw: () => void
  readonly quit: () => void
}

type Prompt = {
  readonly lead: string
  readonly input: LineInput
  readonly isLive: boolean
  readonly before: string
  apply(text: string): void
}

type Question = { readonly text: string; readonly action: () => Promise<string> }

/** An area of the screen that reacts to clicks. */
type Target = { readonly from: number; readonly to: number; readonly y: number; run(): void }

const headRows = 2
/** A message hides the available keys for this time, or until the next key. */
const messageMs = 8000

export class TopConsole implements Console {
  readonly watch: Watched
  readonly where: ConnectOptions
  readonly findSubjects: Console['findSubjects']
  readonly cluster: Cluster
  readonly decoder: RecordDecoder
  readonly local: LocalBrokers | null
  readonly clock: Clock
  readonly isUnicode: boolean
  readonly redraw: () => void
  readonly #quit: () => void
  readonly #roots: readonly View[]
  #root = 0
  /** The views that were opened from the root view. The last one is on the screen. */
  #opened: View[] = []
  #form: Form | null = null
  #prompt: Prompt | null = null
  #question: Question | null = null
  #preparing: Promise<unknown> | null = null
  /** The confirmed changes that have no outcome yet. */
  readonly #running = new Set<{ readonly title: string }>()
  #message: { readonly text: string; readonly tone: Tone } | null = null
  #cancelMessage = () => {}
  #targets: Target[] = []

  constructor(options: ConsoleOptions) {
    const { watch, cluster, where = {}, decoder, local, clock, isUnicode, redraw, quit } = options
    this.where = where
    this.findSubjects = options.findSubjects
    this.watch = watch
    this.cluster = cluster
    this.decoder = decoder
    this.local = local
    this.clock = clock
    this.isUnicode = isUnicode
    this.redraw = redraw
    this.#quit = quit
    this.#roots = [new TopicsView(this), new GroupsView(this), new BrokersView(this)]
  }

  get #view(): View {
    return this.#opened.at(-1) ?? this.#roots[this.#root]!
  }

  open(view: View): void {
    this.#opened.push(view)
    this.#focus()
  }

  replace(view: View): void {
    this.#opened.pop()?.close?.()
    this.open(view)
  }

  close(): void {
    for (const view of this.#opened.splice(0)) view.close?.()
  }

  /** The questions and forms whose requests are still running. */
  get unfinished(): string[] {
    return [...this.#running].map(({ title }) => title)
  }

  #track<T>(title: string, request: Promise<T>): Promise<T> {
    const entry = { title }
    this.#running.add(entry)
    return request.finally(() => this.#running.delete(entry))
  }

  ask(text: string, action: () => Promise<string>): void {
    this.#question = { text, action }
  }

  prepare<T>(preview: Promise<T>, show: (preview: T) => void): void {
    this.#preparing = preview
    this.say('working …')
    const ifWanted = (then: () => void) => {
      if (this.#preparing !== preview) return
      this.#preparing = null
      this.#message = null
      then()
      this.redraw()
    }
    preview.then(
      (found) => ifWanted(() => show(found)),
      (error) => ifWanted(() => this.say(errorText(error), 'bad')),
    )
  }

  showForm(form: FormOptions): void {
    const submit: FormOptions['submit'] = (texts) => this.#track(form.title, form.submit(texts))
    this.#form = new Form(form.isForView ? form : { ...form, submit }, this.redraw)
  }

  say(text: string, tone: Tone = 'plain'): void {
    this.#message = { text, tone }
    this.#cancelMessage()
    this.#cancelMessage = this.clock.schedule(messageMs, () => {
      this.#message = null
      this.redraw()
    })
    this.redraw()
  }

  take(event: InputEvent): void {
    if (event.kind === 'mouse') {
      if (event.action !== 'press') this.#view.scroll?.(event.action === 'wheel-up' ? -3 : 3)
      else this.#click(event.x, event.y)
    } else if (event.kind === 'paste') {
      if (this.#form !== null) this.#form.paste(event.text)
      else this.#prompt?.input.paste(event.text)
    } else this.#press(event.key)
    this.#focus()
    this.redraw()
  }

  #click(x: number, y: number): void {
    if (this.#form !== null || this.#question !== null || this.#preparing !== null) return
    const target = this.#targets.find((each) => each.y === y && each.from <= x && x < each.to)
    if (target !== undefined) target.run()
    else this.#view.click?.(x, y)
  }

  #press(key: string): void {
    this.#message = null
    if (key === 'ctrl-c') return this.#quit()
    if (this.#preparing !== null) {
      this.#preparing = null
      return this.say('Nothing was changed.')
    }
    if (this.#question !== null) return this.#answer(this.#question, key)
    if (this.#form !== null) return this.#pressInForm(this.#form, key)
    if (this.#prompt !== null) return this.#pressInPrompt(this.#prompt, key)
    const isChange = this.#view.keys.some((each) => each.isChange && each.keys === key)
    if (isChange && this.cluster.settings.isReadOnly) {
      return this.say('This profile is read-only. Restart with --allow-writes.', 'warning')
    }
    if (this.#view.press(key)) return
    const root = ['1', '2', '3'].indexOf(key)
    if (root >= 0) this.#showRoot(root)
    else if (key === '/' && this.#view.search !== undefined) this.#beginSearch(this.#view.search)
    else if (key === ':') this.#beginCommand()
    else if (key === '?') this.open(new HelpView(this.#view, this))
    else if (key === 'y') this.#explain()
    else if (key === 'tab' || key === 'back-tab') this.#nextTab(key === 'tab' ? 1 : -1)
    else if (key === 'escape' || key === 'left' || key === 'h' || key === 'backspace') this.#back()
    else if (key === 'q') this.#leave()
  }

  #explain(): void {
    const { group, topic } = this.#view.focus()
    this.open(new WhyView(this, this.#view.subject ?? group ?? topic ?? null))
  }

  #nextTab(by: number): void {
    const { tabs } = this.#view
    if (tabs !== undefined) {
      tabs.choose((tabs.active + by + tabs.titles.length) % tabs.titles.length)
    } else if (this.#opened.length === 0) {
      this.#showRoot((this.#root + by + this.#roots.length) % this.#roots.length)
    }
  }

  #showRoot(index: number): void {
    this.close()
    this.#root = index
  }

  /** Ends a search if there is one. Otherwise closes the view. */
  #back(): void {
    const { search } = this.#view
    if (search !== undefined && search.text !== '') search.apply('')
    else this.#opened.pop()?.close?.()
  }

  #leave(): void {
    if (this.#opened.length === 0) this.#quit()
    else this.#opened.pop()?.close?.()
  }

  #beginSearch(search: NonNullable<View['search']>): void {
    const { isLive, text: before } = search
    // People correct a filter, but begin a new search with an empty line.
    const input = new LineInput(isLive ? before : '')
    this.#prompt = { lead: '/', input, isLive, before, apply: (text) => search.apply(text) }
  }

  #beginCommand(): void {
    const apply = (text: string) => this.#runCommand(text.trim())
    this.#prompt = { lead: ':', input: new LineInput(), isLive: false, before: '', apply }
  }

  /** Runs a command after `:`. As in k9s, it is the name of a view. */
  #runCommand(text: string): void {
    if (text === '') return
    if (/^(q|quit|exit|wq|x|q!)$/.test(text)) return this.#quit()
    const root = ['topics', 'groups', 'brokers'].findIndex((each) => each.startsWith(text))
    if (root >= 0) return this.#showRoot(root)
    this.say(`Unknown view "${text}". Use topics, groups, brokers or q.`, 'warning')
  }

  #pressInPrompt(prompt: Prompt, key: string): void {
    const { input, isLive, before } = prompt
    if (key === 'escape' || (key === 'backspace' && input.text === '')) {
      this.#prompt = null
      if (isLive) prompt.apply(before === input.text ? '' : before)
    } else if (key === 'enter') {
      this.#prompt = null
      prompt.apply(input.text)
    } else if (input.press(key)) {
      if (isLive) prompt.apply(input.text)
    } else if (isLive) this.#view.press(key)
  }

  #pressInForm(form: Form, key: string): void {
    if (key === 'escape') {
      this.#form = null
      if (form.isSubmitting) this.say('The request was sent, and is still running.', 'warning')
      return
    }
    void form.press(key).then((done) => {
      // Esc closes the form, but not the request that it has sent. Show the result anyway.
      const isOpen = this.#form === form
      if (done !== null) {
        if (isOpen) this.#form = null
        this.say(done, 'good')
        this.watch.refresh()
      } else if (!isOpen && form.error !== null) this.say(form.error, 'bad')
      this.redraw()
    })
  }

  #answer({ text, action }: Question, key: string): void {
    this.#question = null
    if (key !== 'y' && key !== 'Y') return this.say('Nothing was changed.')
    this.say('working …')
    this.#track(text, action()).then(
      (done) => {
        this.say(done, 'good')
        this.watch.refresh()
      },
      (error) => this.say(errorText(error), 'bad'),
    )
  }

  /** Tells `Watch` what is on the screen. */
  #focus(): void {
    this.watch.focus(this.#view.focus())
  }

  draw(width: number, height: number): Grid {
    const grid = new Grid(width, height)
    this.#targets = []
    const cutProblem = this.#drawHead(grid)
    this.#drawTabs(grid)
    const { outage, findings } = this.watch.view
    const sentence = outage ? formatOutage(outage) : cutProblem
    const { faults } = judge(findings)
    const fold = (text: string | null, tone: 'bad' | 'warning') =>
      (text === null ? [] : wrapProse(text, width)).map((line) => ({ line, tone }))
    const more = faults.length > 1 ? ` (+${faults.length - 1})` : ''
    const fault = faults[0] && formatFindingView({ ...faults[0], text: faults[0].text + more })
    const lines = [...fold(sentence, 'bad'), ...fold(fault ?? null, 'warning')]
    for (const [i, { line, tone }] of lines.entries()) grid.put(0, headRows + i, line, { tone })
    const y = headRows + (lines.length === 0 ? 0 : lines.length + 1)
    const area: Area = { x: 0, y, width, height: Math.max(1, height - y - 1) }
    if (this.watch.isReady) this.#view.draw(grid, area)
    else drawWaiting(grid, area, this.watch.view)
    this.#form?.draw(grid, area)
    this.#drawLastLine(grid)
    // After a change of the size or the order, other rows may be on the screen.
    this.#focus()
    return grid
  }

  /** Returns the worst problem if it doesn't fit, so that it needs lines of its own. */
  #drawHead(grid: Grid): string | null {
    const { name, brokers, findings, isSilent, at: measuredAt } = this.watch.view
    const { isAllClear, problems, faults } = judge(findings)
    const running = brokers.filter(({ state }) => state === 'running').length
    const count =
      running === brokers.length
        ? plural(running, 'broker')
        : `${running} of ${brokers.length} brokers`
    const first = problems[0]?.text
    const age = timeText(Math.max(1000, this.clock.now() - measuredAt))
    const more =
      isSilent && this.watch.isReady
        ? `; data ${age} old`
        : problems.length > 1
          ? ` (+${problems.length - 1})`
          : ''
    const state: [string, Style] =
      (!this.watch.isReady || this.watch.view.isChecking) && first === undefined
        ? ['connecting …', { tone: 'dim' }]
        : isAllClear
          ? ['healthy', { tone: 'good' }]
          : first === undefined
            ? [describeFaultCount(faults.length), { tone: 'warning', isBold: true }]
            : [first, { tone: 'bad', isBold: true }]
    const lead = this.watch.isReady ? `${name}  ${count}` : name
    const start = grid.put(0, 0, 'jackdaw top', { isBold: true }) + 2
    const room = grid.width - grid.put(start, 0, lead, {}, grid.width - start) - 3
    const isMoved = this.watch.isReady && first !== undefined && widthOf(first + more) > room
    const text = isMoved
      ? cutEnd(plural(problems.length, 'problem'), room)
      : `${cutEnd(state[0], room - more.length)}${more}`
    grid.put(grid.width - widthOf(text), 0, text, state[1])
    return isMoved ? first + more : null
  }

  #drawTabs(grid: Grid): void {
    const view = this.#view
    if (this.#opened.length === 0) {
      const { topics, groups, brokers } = this.watch.view
      const counts = [
        topics.filter((each) => !each.isInternal).length,
        formatGroupCount(groups.length, this.watch.view),
        brokers.length,
      ]
      let at = 0
      for (const [i, { title }] of this.#roots.entries()) {
        const count = this.watch.isReady ? ` ${counts[i]}` : ''
        at = this.#drawTab(grid, at, ` ${i + 1} ${title}${count} `, i === this.#root, () =>
          this.#showRoot(i),
        )
      }
      return
    }
    const path = [this.#roots[this.#root]!, ...this.#opened].map(({ title }) => title)
    const separator = this.isUnicode ? ' › ' : ' > '
    const tabs = view.tabs?.titles ?? []
    const tabsWidth = tabs.reduce((sum, title) => sum + title.length + 2, 2)
    const text = cutEnd(path.join(separator), Math.max(10, grid.width - tabsWidth))
    let at = this.#drawTab(grid, 0, text, false, () => this.#back()) + 2
    for (const [i, title] of tabs.entries()) {
      at = this.#drawTab(grid, at, ` ${title} `, i === view.tabs!.active, () =>
        view.tabs!.choose(i),
      )
    }
  }

  #drawTab(grid: Grid, x: number, text: string, isActive: boolean, run: () => void): number {
    const to = grid.put(x, 1, text, isActive ? { isBold: true, isReversed: true } : {})
    this.#targets.push({ from: x, to, y: 1, run })
    return to
  }

  #drawLastLine(grid: Grid): void {
    const y = grid.height - 1
    if (this.#question !== null) {
      const text = cutEnd(this.#question.text, grid.width - 7)
      const at = grid.put(0, y, text, { tone: 'warning', isBold: true })
      grid.put(at, y, ' [y/N] ', { isBold: true })
      return
    }
    if (this.#prompt !== null) {
      const at = grid.put(0, y, this.#prompt.lead, { isBold: true })
      this.#prompt.input.draw(grid, at, y, grid.width - at)
      const hint =
        this.#prompt.lead === '/' ? (this.#view.search?.prompt ?? '') : 'topics, groups, brokers, q'
      if (this.#prompt.input.text === '') grid.put(at + 2, y, hint, { tone: 'dim' })
      return
    }
    if (this.#message !== null) {
      const { text, tone } = this.#message
      return grid.putAtBottom(grid.area, text, { tone, isBold: true })
    }
    this.#drawKeys(grid, y)
  }

  /** Shows as many keys as fit. The last two are always shown. */
  #drawKeys(grid: Grid, y: number): void {
    const isNested = this.#opened.length > 0
    const last: KeyHelp[] = [
      { keys: '?', short: 'help', help: '' },
      isNested ? { keys: 'Esc', short: 'back', help: '' } : { keys: 'q', short: 'quit', help: '' },
    ]
    const widthOfKey = ({ keys, short }: KeyHelp) => widthOf(keys) + short.length + 3
    let left = grid.width - last.reduce((sum, each) => sum + widthOfKey(each), 0)
    const shown = listKeys(this.#view, this).filter((each) => {
      left -= widthOfKey(each)
      return left >= -2
    })
    let at = 0
    for (const { keys, short } of [...shown, ...last]) {
      at = grid.put(at, y, keys, { isBold: true })
      at = grid.put(at + 1, y, short, { tone: 'dim' }) + 2
    }
  }
}

/** Shown until a broker answers. */
function drawWaiting(grid: Grid, { x, y, width }: Area, { name, problems }: ClusterView): void {
  const lines = problems.flatMap((each) => folded(each, width - 4))
  for (const [i, line] of lines.entries()) grid.put(x + 2, y + 1 + i, line, { tone: 'bad' })
  if (lines.length === 0) return
  const help = `Check that ${name} is the right cluster and that it's running. Retrying automatically.`
  for (const [i, line] of folded(help, width - 4).entries()) {
    grid.put(x + 2, y + 2 + lines.length + i, line)
  }
}
