/** The warnings in a broker's log that `jackdaw start` repeats. Each contains one of these. */
export const startWarnings = {
  unknownConfig: 'unknown configuration: ',
  noAuthorizer: 'every client has full access; see ',
  noSecurity: 'every listener is PLAINTEXT; see ',
} as const
