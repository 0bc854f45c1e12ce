/** What Jackdaw's registry and its client add to Confluent's API. */

/** The header with the token that proves that a request comes from the registry's owner. */
export const ownerTokenHeader = 'x-jackdaw-owner-token'

/**
 * Of the topics in the `topic` parameters, this lists those whose subjects the caller may not read.
 * It doesn't tell which of them have subjects, but is empty if the caller sees every subject.
 */
export const hiddenTopicsPath = '/v1/jackdaw/hidden-topics'

/** The `Fingerprint` of the cluster that stores the schemas, or an empty object if it's unknown. */
export const fingerprintPath = '/v1/jackdaw/cluster-fingerprint'
