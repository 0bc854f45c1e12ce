/** A metadata quorum that can't commit, so that leaders and in-sync replicas can't change. */
export interface QuorumOutage {
  /** The local brokers that prove it. Empty if the quorum only hasn't answered. */
  readonly absent: readonly { readonly id: number; readonly state: string }[]
  /** A few words for a list of problems. */
  readonly problem: string
  /** The whole sentence, without its capital letter and full stop. */
  readonly text: string
  /** The commands that end it, ready to paste. */
  readonly commands: readonly string[]
}

export const formatRemedies = (commands: readonly string[]): string[] =>
  commands.map((command) => `Run "${command}".`)

/** A warning, with the remedy on the following lines. */
export const formatOutageWarning = ({ text, commands }: QuorumOutage): string =>
  [text, ...formatRemedies(commands)].join('\n')
