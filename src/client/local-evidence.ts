/** What the processes and files of a local cluster show. No request to a broker can tell this. */
export interface LocalEvidence {
  /** The `--home` that leads a suggested command to this cluster. */
  readonly target: { readonly home?: string }
  readonly brokers: readonly LocalProcess[]
  /** The brokers that have lost a controller which others have. */
  readonly isolated: readonly number[]
  readonly fullDisks: readonly { readonly brokerId: number; readonly path: string }[]
  /** What has happened to the brokers' data. */
  readonly reports: readonly DataReport[]
  readonly faults: readonly InjectedFault[]
  /** What is left of an interrupted addition of brokers, as a clause. */
  readonly unfinishedAddition?: string | null
}

export interface LocalProcess {
  readonly id: number
  readonly state: 'running' | 'starting' | 'stopping' | 'stopped' | 'paused'
  /** Whether Metadata responses on a socket list it, unless it's fenced. */
  readonly servesClients: boolean
  /** Whether it has known no leader of the metadata quorum for a second or more. */
  readonly lacksController: boolean
}

export interface DataReport {
  readonly kind: 'refill' | 'repair' | 'loss' | 'exit' | 'damage'
  readonly topic: string | null
  /** A clause without a full stop. */
  readonly text: string
}

/** A fault of `jackdaw fail` or of a test, as docs/reference/json-output.md documents it. */
export interface InjectedFault {
  readonly id: string
  readonly type: 'request' | 'cut-off' | 'slow'
  /** What it does, as a clause. */
  readonly effect: string
  /** The brokers that it applies to. */
  readonly brokers: readonly number[]
  /** Only for a cut. */
  readonly from?: 'brokers' | 'everybody'
  readonly api: string | null
  readonly error: string | null
  readonly topic: string | null
  readonly client: string | null
}
