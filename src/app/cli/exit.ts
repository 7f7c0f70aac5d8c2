/** How a command ends. */

export const EXIT = {
  fine: 0,
  /** An objective was missed, or a check failed. */
  missed: 1,
  badInput: 2,
  /** An error of ours, or of a policy brought along. */
  internal: 3,
} as const;
