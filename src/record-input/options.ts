import type { FormatName } from '../base/format-names.ts'
import type { Header } from '../protocol/batch/headers.ts'

export type InputFormat = 'auto' | 'plain' | 'values' | 'csv' | 'tsv' | 'jsonl' | 'kcat' | 'file'

export type KeySource =
  | { readonly kind: 'none' | 'fixed' | 'record' }
  | { readonly kind: 'separator'; readonly text: string }
  | { readonly kind: 'field'; readonly name: string }

/** Each of these replaces a guess about CSV or TSV. */
export interface TableOptions {
  readonly delimiter?: string | undefined
  /** The names of the columns, if the table has no header. */
  readonly columns?: readonly string[] | undefined
  /** The caller removes these lines with `createLineSkipper`. */
  readonly skipLines?: number | undefined
}

/** What the command line says about the input. */
export interface InputOptions extends TableOptions {
  readonly origin: 'stream' | 'argument' | 'file'
  readonly format: InputFormat
  /** Whether `--input` names the format. That confirms a reading which would raise a doubt. */
  readonly isStated?: boolean
  readonly key: KeySource
  /** The first option that only applies to bare values. */
  readonly valueOption?: string | undefined
  readonly hasSchema?: boolean
  readonly encoding?: string | undefined
  /** Whether lines that aren't UTF-8 get U+FFFD, as in Kafka's tool, instead of being rejected. */
  readonly replacesInvalidText?: boolean
  /** Whether a flowing input goes on after a line that is too large, or isn't UTF-8. */
  readonly outlastsBadLines?: boolean
  /** Whether the write goes on after a refusal, as that of `console-producer` does in a script. */
  readonly onlyWarns?: boolean
  /** The key of bare values that have no other. */
  readonly fixedKey?: string | undefined
  readonly headers?: readonly Header[]
  readonly isEmptyNull?: boolean
  readonly keyFormat?: FormatName | undefined
  readonly valueFormat?: FormatName | undefined
}

/** The beginning of the input, in UTF-8. */
export interface Sample {
  readonly bytes: Buffer
  readonly isComplete: boolean
  readonly isFile: boolean
  /** A typed line mustn't wait for the next one to show what it is. */
  readonly isTyped?: boolean
}

/** Expands `\t` and `\xNN` in a separator, as kcat does. */
export const expandEscapes = (text: string): string =>
  text.replace(/\\t|\\x([0-7][\da-fA-F])/g, (_, hex) =>
    String.fromCharCode(Number.parseInt(hex ?? '9', 16)),
  )
