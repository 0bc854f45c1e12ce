import { UserError } from '../../base/user-error.ts'

/** A local cluster's registry isn't running, and only another cluster's could answer in its place. */
export class LostRegistry extends UserError {
  override name = 'LostRegistry'
}
