/** What `top` and the web UI say before they delete the records that are older than a time. */
export const stopsAtNewerText =
  'In each partition, deletion stops at the first newer record. Older records after it stay.'
