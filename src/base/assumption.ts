/** A value that the user did not give and that the result depends on. The summary lists each one. */
export interface Assumption {
  /** A short phrase without a full stop, such as "10 req/s per Service". */
  readonly text: string;
  /** The file in which the user can change it. */
  readonly file: string;
  /** Counted from 1. */
  readonly line?: number;
  /** The `field` of an entry of `spec.assumptions`. `objectives` means that the user did not choose the objectives. */
  readonly field?: string;
  /** Set if it decides the headline. The summary lists such assumptions first. */
  readonly isKey?: true;
}
