/**
 * The records of a topic, with the newest at the end. While the last record is selected, new ones
 * appear. Scrolling beyond the first record reads older ones.
 */

import { dayTime, recordTime } from '../../base/clock-time.ts'
import { exactText, plural } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isBackwards, joinProgress } from '../../inspect/messages/coverage.ts'
import { filterOf } from '../../inspect/messages/filter-text.ts'
import { followName } from '../../inspect/messages/follow-name.ts'
import { type Match, matchBytesMax, matchOf } from '../../inspect/messages/match.ts'
import { notSearched, topicChangeTexts } from '../../inspect/messages/not-searched.ts'
import { searchMessages } from '../../inspect/messages/search.ts'
import type {
  MessageQuery,
  MessageView,
  PartView,
  Positions,
  SearchProgress,
  TopicChange,
} from '../../inspect/messages/types.ts'
import type { Tone } from '../../inspect/watch/columns.ts'
import { withFormats } from '../../record-json/format-decoder.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import { cutEnd, folded, widthOf } from '../output/characters.ts'
import { goToForm, produceForm } from './actions.ts'
import { errorText } from './form.ts'
import { createFormatForm } from './format-form.ts'
import type { Area, Grid } from './grid.ts'
import { partLine } from './part-text.ts'
import { RecordView } from './record-view.ts'
import type { Console, FieldTexts, KeyHelp, Tabs, View } from './view.ts'

/**
 * The number of records that are read with one search, and the most that are shown at once while
 * the view follows the topic.
 */
const portion = 100
const kept = 5000
/** The list only has the beginning of each value. `RecordView` reads the whole record. */
const partBytesMax = 2048
/** Keys may take a quarter of a wide screen. */
const keyWidthMin = 20
const keyShare = 1 / 4

type Of = { readonly topic: string; readonly partition?: number; readonly tabs?: Tabs }

export class RecordsView implements View {
  readonly title: string
  readonly keys: readonly KeyHelp[] = [
    { keys: 'Enter', short: 'open', help: 'show the full record and its headers' },
    { keys: '/', short: 'search', help: 'search all records, newest first' },
    { keys: 'G', short: 'newest', help: 'jump to the newest records and follow new ones' },
    { keys: 'g', short: 'oldest', help: 'jump to the oldest records' },
    { keys: 't', short: 'time', help: 'jump to a time, such as 10m (ago) or 12:30' },
    { keys: 'w', isChange: true, short: 'produce', help: 'produce a record' },
    {
      keys: 'f',
      short: 'format',
      help: 'decode keys and values as numbers, or with a schema file',
    },
  ]
  readonly tabs?: Tabs
  readonly #console: Console
  readonly #cluster: Cluster
  readonly #of: Of
  /** Sorted from old to new. */
  #messages: MessageView[] = []
  readonly #matches = new WeakMap<MessageView, Match>()
  #decoder: RecordDecoder
  #formatTexts: FieldTexts = {}
  #index = 0
  #top = 0
  #height = 1
  /** Whether the last record stays selected when new ones come. */
  #isAtEnd = true
  /** Whether the list has everything that the search has found up to the end of the topic. */
  #hasNewest = false
  #older: Positions | null = null
  #newer: Positions | null = null
  /** The topic that the records and positions belong to. */
  #topicId: string | undefined
  #topicChange: TopicChange | null = null
  #text = ''
  #progress: SearchProgress | null = null
  #state: 'reading' | 'following' | 'resting' = 'reading'
  #skipped = 0
  #error: string | null = null
  #abort = new AbortController()
  /** Counts the calls of `#begin`. */
  #begun = 0

  constructor(console: Console, of: Of) {
    this.#console = console
    this.#cluster = console.cluster
    this.#of = of
    this.#decoder = console.decoder
    this.title = of.partition === undefined ? of.topic : `partition ${of.partition}`
    if (of.tabs !== undefined) this.tabs = of.tabs
    this.#begin('newest')
  }

  get search() {
    return {
      prompt: 'text, or a condition such as $.user.id=5, key=a, header.trace~^x',
      text: this.#text,
      isLive: false,
      apply: (text: string) => {
        this.#text = text
        this.#begin('newest')
      },
    }
  }

  /** Removes all records and starts to read at another position. */
  #begin(from: MessageQuery['from']): void {
    this.#abort.abort()
    this.#abort = new AbortController()
    this.#begun++
    this.#clear()
    this.#isAtEnd = from === 'newest'
    void this.#read(from)
  }

  #clear(): void {
    this.#messages = []
    this.#index = this.#top = this.#skipped = 0
    this.#older = this.#newer = this.#progress = this.#error = this.#topicChange = null
    this.#topicId = undefined
    this.#hasNewest = false
  }

  async #read(from: MessageQuery['from']): Promise<void> {
    const { signal } = this.#abort
    this.#state = 'reading'
    const goesBack = isBackwards(from)
    const beganAt = this.#console.clock.now()
    const earlier = this.#progress
    /** Whether the list already has the records before these. */
    const isContinued = typeof from === 'object' && 'newer' in from
    try {
      const result = await searchMessages(
        this.#cluster,
        { ...this.#query, from, limit: portion },
        {
          signal,
          decoder: this.#decoder,
          onFound: (all) => {
            if (signal.aborted) return
            const found = all.map((each) => this.#remember(each))
            if (goesBack) this.#prepend([...found].reverse())
            else this.#append(found)
            this.#console.redraw()
          },
          onProgress: (progress) =>
            this.#report(earlier === null ? progress : joinProgress(earlier, progress), signal),
        },
      )
      if (signal.aborted) return
      this.#report(
        earlier === null ? result.progress : joinProgress(earlier, result.progress),
        signal,
      )
      if (!isContinued) this.#older = result.older
      if (!goesBack || this.#newer === null) this.#newer = result.newer
      this.#state = 'resting'
      this.#console.redraw()
      const isAtNewest = from === 'newest' || (!goesBack && result.why === 'end')
      this.#hasNewest ||= isAtNewest
      if (isAtNewest) await this.#follow(signal, beganAt)
    } catch (error) {
      if (signal.aborted) return
      this.#state = 'resting'
      this.#error = errorText(error)
      this.#console.redraw()
    }
  }

  async #follow(signal: AbortSignal, since: number): Promise<void> {
    this.#state = 'following'
    const newer = this.#newer!
    const partitions = (this.#progress?.withoutLeader ?? []).filter((skipped) =>
      newer.every(({ partition }) => partition !== skipped),
    )
    const query: MessageQuery = {
      ...this.#query,
      from: { newer },
      ...(partitions.length > 0 && { offline: { partitions, since } }),
      follows: true,
      limit: portion,
    }
    const begun = this.#begun
    let earlier = this.#progress
    const onProgress = (progress: SearchProgress) => {
      const joined = earlier === null ? progress : joinProgress(earlier, progress)
      this.#report({ ...joined, reached: earlier?.reached ?? null }, signal)
    }
    const result = await followName(this.#cluster, query, {
      signal,
      onTopicChange: (change) => {
        if (signal.aborted) return
        if (change !== 'deleted') this.#clear()
        this.#isAtEnd ||= change !== 'deleted'
        this.#hasNewest = true
        earlier = this.#progress
        this.#topicChange = change
        this.#console.redraw()
      },
      onProgress,
      onAdvance: (_, progress) => onProgress(progress),
      decoder: this.#decoder,
      onFound: (found, { skipped }) => {
        if (signal.aborted) return
        this.#skipped += skipped
        this.#append(found.map((each) => this.#remember(each)))
        this.#console.redraw()
      },
    })
    if (begun === this.#begun) this.#newer = result.newer
  }

  get #query(): Omit<MessageQuery, 'from'> {
    const { topic, partition } = this.#of
    return {
      topic,
      topicId: this.#topicId,
      partBytesMax: this.#text === '' ? partBytesMax : matchBytesMax,
      ...(partition === undefined ? {} : { partitions: [partition] }),
      ...(this.#text === '' ? {} : { filter: filterOf(this.#text) }),
    }
  }

  /** Keeps what the search has found, and only the beginning of a large record. */
  #remember(message: MessageView): MessageView {
    if (this.#text === '') return message
    const match = matchOf(message, filterOf(this.#text))
    const cut = (part: PartView | null) =>
      part === null || part.text.length <= partBytesMax
        ? part
        : { ...part, text: part.text.slice(0, partBytesMax), isCut: true }
    const kept = { ...message, key: cut(message.key), value: cut(message.value) }
    if (match !== null) this.#matches.set(kept, match)
    return kept
  }

  #report(progress: SearchProgress, signal: AbortSignal): void {
    if (signal.aborted) return
    this.#progress = progress
    this.#topicId = progress.topicId
    if (this.#text !== '') this.#console.redraw()
  }

  #prepend(messages: readonly MessageView[]): void {
    this.#messages = [...messages, ...this.#messages]
    this.#index = this.#isAtEnd ? this.#messages.length - 1 : this.#index + messages.length
    this.#top += messages.length
    const excess = this.#messages.length - kept
    if (excess > 0) this.#dropNewest(excess)
  }

  #append(messages: readonly MessageView[]): void {
    this.#messages.push(...messages)
    const excess = this.#messages.length - kept
    // The user is reading older records, so they must stay. `G` follows the topic again.
    if (excess > 0 && this.#state === 'following' && !this.#isAtEnd) this.#rest()
    else if (excess > 0) this.#dropOldest(excess)
    if (this.#isAtEnd) this.#index = this.#messages.length - 1
  }

  /** Removes records from the list. The next search for older records reads them again. */
  #dropOldest(count: number): void {
    const dropped = this.#messages.splice(0, count)
    this.#older = movedTo(this.#older, dropped, ({ offset }) => offset + 1n)
    this.#index = Math.max(0, this.#index - count)
    this.#top = Math.max(0, this.#top - count)
  }

  /** Removes records from the list. The next search for newer records reads them again. */
  #dropNewest(count: number): void {
    this.#hasNewest = false
    const dropped = this.#messages.splice(-count).reverse()
    this.#newer = movedTo(this.#newer, dropped, ({ offset }) => offset)
  }

  press(key: string): boolean {
    const page = Math.max(1, this.#height - 1)
    const moves: { readonly [key: string]: number } = {
      ...{ up: -1, k: -1, down: 1, j: 1, N: 1, n: -1 },
      ...{ 'page-up': -page, 'ctrl-b': -page, 'page-down': page, 'ctrl-f': page, ' ': page },
      ...{ 'ctrl-u': -Math.ceil(page / 2), 'ctrl-d': Math.ceil(page / 2) },
    }
    const move = Object.hasOwn(moves, key) ? moves[key] : undefined
    const selected = this.#messages[this.#index]
    if (move !== undefined) this.scroll(move)
    else if (key === 'G' || key === 'end') this.#showNewest()
    else if (key === 'g' || key === 'home') this.#begin('oldest')
    else if (key === 'f') this.#chooseFormats()
    else if (key === 't') {
      this.#console.showForm(goToForm(this.#console, (time) => this.#begin({ time })))
    } else if (key === 'w') {
      this.#console.showForm(
        produceForm(this.#console, {
          topic: this.#of.topic,
          topicId: this.#topicId,
          decoder: this.#decoder,
        }),
      )
    } else if ((key === 'enter' || key === 'right' || key === 'l') && selected !== undefined) {
      this.#open()
    } else return false
    return true
  }

  #chooseFormats(): void {
    const form = createFormatForm(this.#formatTexts, (formats, texts) => {
      this.#formatTexts = texts
      this.#decoder = withFormats(this.#console.decoder, formats)
      this.#begin('newest')
    })
    this.#console.showForm(form)
  }

  #showNewest(): void {
    if (this.#state !== 'following') return this.#begin('newest')
    this.#isAtEnd = true
    this.#index = this.#messages.length - 1
  }

  #open(): void {
    const message = this.#messages[this.#index]!
    let opened = message
    const step = (by: number) => {
      // The selection may have moved to new records in the meantime.
      const index = this.#messages.indexOf(opened)
      if (index >= 0) this.#index = index
      this.scroll(by)
      opened = this.#messages[this.#index] ?? opened
      return opened
    }
    this.#console.open(new RecordView(this.#console, { message, step, decoder: this.#decoder }))
  }

  scroll(lines: number): void {
    const last = this.#messages.length - 1
    const wanted = this.#index + lines
    this.#index = Math.max(0, Math.min(last, wanted))
    this.#isAtEnd = this.#state === 'following' && this.#index === last && lines >= 0
    if (this.#state === 'reading') return
    if (wanted < 0 && this.#older !== null) {
      // This stops following the topic. `G` follows it again from the newest records.
      this.#restart({ older: this.#older })
    } else if (wanted > last && this.#newer !== null && this.#state === 'resting') {
      this.#restart({ newer: this.#newer })
    }
  }

  #restart(from: MessageQuery['from']): void {
    this.#rest()
    this.#abort = new AbortController()
    void this.#read(from)
  }

  #rest(): void {
    this.#abort.abort()
    this.#state = 'resting'
  }

  click(_x: number, y: number): void {
    const index = this.#top + y - this.#firstRow
    if (y < this.#firstRow || index >= this.#messages.length) return
    if (index === this.#index) return this.#open()
    this.scroll(index - this.#index)
  }

  #firstRow = 0

  draw(grid: Grid, area: Area): void {
    const [state, tone] = this.#describeState()
    // A reason with its advice takes several lines, which mustn't hide the newest records.
    const stateHeight = state.split('\n').flatMap((line) => folded(line, area.width)).length
    const rows = area.height - 1 - stateHeight
    this.#height = Math.max(1, rows)
    this.#firstRow = area.y + 1
    const topMax = Math.max(0, this.#messages.length - this.#height)
    this.#top = Math.min(topMax, Math.max(this.#index - this.#height + 1, this.#top))
    this.#top = Math.min(this.#top, Math.max(0, this.#index))
    const shown = this.#messages.slice(this.#top, this.#top + this.#height)
    const now = this.#console.clock.now()
    const cells = shown.map((message) => ({
      message,
      time: message.timestamp < 0n ? '-' : recordTime(message.timestamp, now),
      place: [String(message.partition), String(message.offset)] as const,
      key: terminalText(partLine(message.key, 'no key')),
    }))
    const widest = (texts: readonly string[], title: string) =>
      Math.max(title.length, ...texts.map(widthOf))
    const widths = {
      time: widest(
        cells.map(({ time }) => time),
        'TIME',
      ),
      partition: widest(
        cells.map(({ place }) => place[0]),
        'PART',
      ),
      offset: widest(
        cells.map(({ place }) => place[1]),
        'OFFSET',
      ),
      key: Math.min(
        Math.max(keyWidthMin, Math.floor(area.width * keyShare)),
        widest(
          cells.map(({ key }) => key),
          'KEY',
        ),
      ),
    }
    const at = { time: area.x, partition: 0, offset: 0, key: 0, value: 0 }
    at.partition = at.time + widths.time + 1
    at.offset = at.partition + widths.partition + 1
    at.key = at.offset + widths.offset + 2
    at.value = at.key + widths.key + 2
    const head = { isBold: true, tone: 'dim' } as const
    grid.put(at.time, area.y, 'TIME', head)
    grid.put(at.partition, area.y, 'PART'.padStart(widths.partition), head)
    grid.put(at.offset, area.y, 'OFFSET'.padStart(widths.offset), head)
    grid.put(at.key, area.y, 'KEY', head)
    grid.put(at.value, area.y, 'VALUE', head)
    for (const [i, { message, time, place, key }] of cells.entries()) {
      const y = area.y + 1 + i
      grid.put(at.time, y, time, { tone: 'dim' })
      grid.put(at.partition, y, place[0].padStart(widths.partition))
      grid.put(at.offset, y, place[1].padStart(widths.offset))
      const match = this.#matches.get(message)
      if (match?.part === 'key') drawMatch(grid, { x: at.key, y, width: widths.key }, match)
      else grid.put(at.key, y, cutEnd(key, widths.key), { tone: 'good' })
      this.#drawValue(grid, { x: at.value, y, width: area.x + area.width - at.value }, message)
      if (this.#top + i === this.#index) {
        grid.select({ ...area, y, height: 1 })
      }
    }
    grid.putAtBottom(area, state, { tone })
  }

  /** Draws the beginning of the value, or the part that the search has found. */
  #drawValue(
    grid: Grid,
    { x, y, width }: { x: number; y: number; width: number },
    message: MessageView,
  ): void {
    const { value } = message
    const match = this.#matches.get(message)
    const end = x + width
    const source = match?.part === 'header' ? 'header' : value?.schema
    const lead = message.isAborted ? `aborted ${source ?? ''}`.trim() : source
    const start = lead === undefined ? x : grid.put(x, y, `${lead} `, { tone: 'dim' }, width)
    if (match === undefined || match.part === 'key') {
      const tone = value === null ? 'dim' : 'plain'
      const text = cutEnd(terminalText(partLine(value)), end - start)
      return void grid.put(start, y, text, { tone }, end - start)
    }
    drawMatch(grid, { x: start, y, width: end - start }, match)
  }

  #describeState(): [string, Tone] {
    if (this.#error !== null) return [this.#error, 'bad']
    const change = this.#topicChange === null ? [] : [topicChangeTexts[this.#topicChange]]
    if (this.#topicChange === 'deleted') return [change[0]!, 'bad']
    const missing = this.#progress === null ? [] : notSearched(this.#progress)
    const isWhole = missing.length === 0
    const [text, tone] = this.#stateText({ isWhole })
    const { uncompared, localTimeNotice } = this.#progress ?? {}
    const lines = [[...change, text, ...missing].join('; '), uncompared?.reason, localTimeNotice]
    return [lines.filter((line) => line !== undefined).join('\n'), isWhole ? tone : 'warning']
  }

  #stateText({ isWhole }: { isWhole: boolean }): [string, Tone] {
    if (this.#text !== '') return [this.#searchText({ isWhole }), 'warning']
    if (this.#state === 'reading') return ['loading …', 'dim']
    if (this.#messages.length === 0) {
      const what = this.#of.partition === undefined ? 'The topic' : 'The partition'
      if (this.#older !== null) return ['No records since that time. Press k for older ones', 'dim']
      if (!isWhole) return ['No records here', 'dim']
      return [`${what} is empty. New records appear here; press w to produce one.`, 'dim']
    }
    if (this.#state !== 'following' || !this.#isAtEnd) {
      return ['Press G to return to the newest records', 'dim']
    }
    const more = this.#skipped > 0 ? `, ${exactText(this.#skipped)} skipped to keep up` : ''
    return [`live: following new records${more}`, 'good']
  }

  #searchText({ isWhole }: { isWhole: boolean }): string {
    const { tested = 0, reached = null, share = 0 } = this.#progress ?? {}
    const now = this.#console.clock.now()
    const back = reached === null ? '' : `, back to ${dayTime(reached, now)}`
    const text = `"${this.#text}"`
    const found = this.#messages.length
    if (this.#state === 'reading') {
      const percent = Math.floor(share * 100)
      return `${text}: ${found} found in ${plural(tested, 'record')}${back} (${percent}%). Esc stops`
    }
    if (found === 0 && isWhole)
      return `${text}: no matches in ${plural(tested, 'record')}. Esc shows all`
    if (found === 0) return `${text}: 0 found so far. Esc shows all`
    if (!this.#hasNewest) return `${text}: ${found} found so far. G finds the newest, Esc shows all`
    if (this.#older === null) {
      return `${text}: ${found} found${isWhole ? ', all records searched' : ''}. Esc shows all`
    }
    return `${text}: ${found} found${back}. g finds the oldest, Esc shows all`
  }

  get subject() {
    return this.#of.topic
  }

  focus() {
    return { topics: [this.#of.topic] }
  }

  close(): void {
    this.#abort.abort()
  }
}

/** Marks the match. In a narrow column, it cuts the text before it. */
function drawMatch(
  grid: Grid,
  { x, y, width }: { x: number; y: number; width: number },
  match: Match,
): void {
  const [before, text, after] = [match.before, match.text, match.after].map(terminalText)
  const room = Math.max(0, width - widthOf(text!))
  const lead = widthOf(before!) <= room ? before! : room < 2 ? '' : `…${before!.slice(1 - room)}`
  let at = grid.put(x, y, lead, {}, width)
  at = grid.put(at, y, cutEnd(text!, x + width - at), { tone: 'warning', isBold: true })
  grid.put(at, y, cutEnd(after!, x + width - at), {}, x + width - at)
}

/** The positions of the next search, after records were removed from the list. */
function movedTo(
  positions: Positions | null,
  dropped: readonly MessageView[],
  offsetOf: (message: MessageView) => bigint,
): Positions {
  const offsets = new Map(positions?.map(({ partition, offset }) => [partition, offset]))
  for (const message of dropped) offsets.set(message.partition, offsetOf(message))
  return [...offsets].map(([partition, offset]) => ({ partition, offset }))
}
