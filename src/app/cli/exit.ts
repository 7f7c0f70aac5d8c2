/** The exit codes. */

export const EXIT = {
  success: 0,
  /** An objective was missed, or a check failed. */
  missed: 1,
  badInput: 2,
  /** A bug in Seatrial, or an exception in the user's policy file. */
  internal: 3,
} as const;
