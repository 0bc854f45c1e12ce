/** The interfaces between the views, the forms and the console. */
import type { Cluster } from '../../client/cluster.ts'
import type { Clock } from '../../host/clock.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'
import type { Focus, LocalBrokers } from '../../inspect/types.ts'
import type { Column, Tone } from '../../inspect/watch/columns.ts'
import type { Watch } from '../../inspect/watch/watch.ts'
import type { RecordDecoder } from '../../record-json/record-view.ts'
import type { Side } from '../../registry/client/frames.ts'
import type { Area, Grid } from './grid.ts'

export interface KeyHelp {
  readonly keys: string
  /** One or two words for the last line of the screen. */
  readonly short: string
  readonly help: string
  /** Whether the key changes the cluster. */
  readonly isChange?: true
}

/** The keys of a view, without those that a read-only profile forbids. */
export const listKeys = (
  { keys }: View,
  { cluster }: Pick<Console, 'cluster'>,
): readonly KeyHelp[] =>
  cluster.settings.isReadOnly ? keys.filter(({ isChange }) => !isChange) : keys

export interface Tabs {
  readonly titles: readonly string[]
  readonly active: number
  choose(index: number): void
}

/** The content of the screen between the head and the keys, such as a table or a record. */
export interface View {
  readonly title: string
  readonly keys: readonly KeyHelp[]
  /** For the help page. */
  readonly columns?: readonly Pick<Column<unknown>, 'title' | 'help'>[]
  /** Other views of the same object. Tab switches between them. */
  readonly tabs?: Tabs
  draw(grid: Grid, area: Area): void
  /** Returns false if the view does not handle the key. */
  press(key: string): boolean
  click?(x: number, y: number): void
  scroll?(lines: number): void
  /** The search or filter that `/` changes. */
  readonly search?: {
    readonly prompt: string
    readonly text: string
    /** Whether to apply the text after each typed character, instead of at the end. */
    readonly isLive: boolean
    apply(text: string): void
  }
  focus(): Focus
  /** The topic or group that `y` explains, if `focus` does not name it. */
  readonly subject?: string | undefined
  close?(): void
}

export type Watched = Pick<
  Watch,
  'view' | 'isReady' | 'focus' | 'refresh' | 'topic' | 'group' | 'listGroupsOf'
>

/** The functions of the console that views can use. */
export interface Console {
  readonly watch: Watched
  /** For requests that `watch` does not send. */
  readonly cluster: Cluster
  /** The options that name the cluster, for suggested commands. */
  readonly where: ConnectOptions
  /** Finds the schemas of records. */
  readonly decoder: RecordDecoder
  /** The sides for which the registry has a subject. */
  readonly findSubjects?: ((topic: string) => Promise<readonly Side[]>) | undefined
  readonly local: LocalBrokers | null
  readonly clock: Clock
  readonly isUnicode: boolean
  redraw(): void
  open(view: View): void
  /** Replaces the current view. */
  replace(view: View): void
  /** Asks for y or n before something is changed. */
  ask(question: string, action: () => Promise<string>): void
  /**
   * Reads what a question is about, and then lets `show` ask it. A key in the meantime cancels,
   * because it can't be an answer to something that wasn't shown.
   */
  prepare<T>(preview: Promise<T>, show: (preview: T) => void): void
  showForm(form: FormOptions): void
  /** Shows a sentence in the last line, until the next key. */
  say(text: string, tone?: Tone): void
}

export interface Field {
  readonly name: string
  readonly label: string
  readonly text?: string
  /** Shown while the field is empty. */
  readonly hint?: string
  /** Until the user edits the field, its text follows the others. */
  follow?(texts: FieldTexts): string
}

export type FieldTexts = { readonly [name: string]: string }

export interface FormOptions {
  readonly title: string
  readonly fields: readonly Field[]
  /** Set if it only changes the screen, and not the cluster. */
  readonly isForView?: boolean
  /**
   * Resolves with a sentence about the result. After an error, the form shows its message and stays
   * open.
   */
  submit(texts: FieldTexts): Promise<string>
  /**
   * Returns lines to show below the fields, such as the planned changes. Called after each change
   * of a text.
   */
  preview?(texts: FieldTexts): Promise<readonly string[]>
  /** What else the preview depends on. It's renewed when this changes. */
  readBasis?(): unknown
}
