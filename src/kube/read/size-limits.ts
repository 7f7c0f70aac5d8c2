/** The largest clusters and workbooks that are accepted. docs/reference/input-formats.md lists them. */

export interface SizeLimits {
  readonly podsPerWorkload: number;
  readonly pods: number;
  readonly nodes: number;
  /** What has these limits, for messages. */
  readonly of: string;
}

/** A million pods take about 2 GB of memory. */
export const SIMULATION_LIMITS: SizeLimits = {
  podsPerWorkload: 1_000_000,
  pods: 2_000_000,
  nodes: 1_000_000,
  of: "a simulation",
};

/** A check simulates each workload many times. The totals are those of the largest cluster that Kubernetes supports. */
export const CHECK_LIMITS: SizeLimits = {
  podsPerWorkload: 10_000,
  pods: 150_000,
  nodes: 5000,
  of: "seatrial check",
};

/**
 * A workbook is compressed, so a small file can unpack to gigabytes. `sheetBytes` is for the sheet that is read, with its
 * texts. The cells count from A1 to the last value.
 */
export const WORKBOOK_LIMITS = {
  unpackedBytes: 200_000_000,
  sheetBytes: 20_000_000,
  cellsPerSheet: 5_000_000,
} as const;

export function nodeLimitText({ nodes, of }: SizeLimits): string {
  return `expected at most ${nodes} nodes in all (the limit of ${of})`;
}
