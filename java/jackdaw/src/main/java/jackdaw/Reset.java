package jackdaw;

/** How {@link JackdawTest} restores a clean state between tests. */
public enum Reset {
  /**
   * Removes the test's records without moving offsets back, which every connected client handles.
   * Topics that a test has created stay, without records. See {@link Jackdaw#revert}.
   */
  REVERT,

  /**
   * Restores offsets and topics too, so that every test starts at the same offsets. See {@link
   * Jackdaw#rollback}.
   */
  ROLLBACK
}
