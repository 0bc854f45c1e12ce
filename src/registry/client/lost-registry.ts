import { UserError } from '../../base/user-error.ts'

/** A local cluster's registry isn't running, and only another cluster's could answer in its place. */
export class LostRegistry extends UserError {
  override name = 'LostRegistry'
}

/** Another process has the port of a local cluster's registry. */
export interface LostPort {
  /** Says so, and names the remedy. */
  readonly note: string
  readonly hasSchemas: boolean
}
