/** Reads the replicas of a row: a number, a range such as `2-20`, or a minimum and a maximum in columns of their own. */

import type { CsvRow } from "../../../kube/read/csv.ts";
import { SIMULATION_LIMITS } from "../../../kube/read/size-limits.ts";
import { anySign } from "../../applications/signs.ts";
import { given, headerOf, percentIn, type WarnOfRow } from "./cells.ts";
import type { ColumnName } from "./columns.ts";

/** The target of a HorizontalPodAutoscaler that has no metrics (DefaultCPUUtilization in pkg/apis/autoscaling). */
export const DEFAULT_TARGET_PERCENT = 80;

interface Range {
  readonly min: number;
  readonly max: number;
}

export interface Replicas {
  /** Today's number, or else the minimum. */
  readonly replicas: number;
  readonly autoscaler?: Range & { readonly targetPercent: number | undefined };
}

export function replicasIn(cells: CsvRow, warn: WarnOfRow): Replicas {
  const [own, range, least, most] = (["replicas", "range", "minReplicas", "maxReplicas"] as const).map(
    (column) => rangeIn(cells, column, warn),
  );
  const min = (least ?? range ?? own)?.min ?? cells.count("replicas");
  const max = (most ?? range ?? own)?.max ?? min;
  const replicas = own?.min ?? min;
  if (!cells.ok) return { replicas };
  if (most !== undefined && max < min) cells.problem("maxReplicas", `expected at least ${min}`);
  else if (own !== undefined && (own.min < min || own.max > max))
    cells.problem(
      "replicas",
      `expected ${own.min < min ? `at least ${min}` : `at most ${max}`}, as the row's limits say`,
    );
  const hasMaximum = (most ?? range) !== undefined || max > replicas;
  if (max <= min || !hasMaximum) return { replicas };
  if (min === 0)
    warn("replicas", "a minimum of 0 replicas is read as 1, because scaling to zero is not simulated");
  const targetPercent = percentIn(cells, "target", warn);
  if (targetPercent !== undefined && !(Number.isInteger(targetPercent) && targetPercent > 0))
    cells.problem("target", "expected a whole percentage above 0, such as 70%");
  return { replicas: Math.max(1, replicas), autoscaler: { min: Math.max(1, min), max, targetPercent } };
}

const RANGE = /^'?(\d+)\s*(?:[-‐‑–—−~→…]|\.{2,3}|to|bis)\s*(\d+)$/i;
/** Unless the header says so, `2/3` is no range: kubectl shows the ready replicas like that. */
const MIN_AND_MAX = /^(\d+)\s*\/\s*(\d+)$/;
const AUTOSCALER = `hpa|${anySign(({ autoscalers }) => autoscalers)}`;
const SCALES = new RegExp(`${AUTOSCALER}|auto`, "i");
/** Other remarks, such as "(per zone)", change the meaning of the number. */
const REMARK = new RegExp(
  String.raw`\s*\((?:${AUTOSCALER}|auto[- ]?scal\w+|fixed|statefulset|deployment)\)$`,
  "i",
);
const MONTH = "(?:j[aäu]|f[eé]|m[aäer]|a[bgopuv]|se|o[cktu]|no|d[eéi]|en)\\p{L}{1,7}\\.?";
/** What spreadsheets make of `2-20`: 20-Feb, Feb-20, 2/20/2027, 20.02., 2月20日, or the day's serial number. */
const DATE = new RegExp(
  `^(?:\\d\\d?(?:[-/]|\\. ?)${MONTH}|${MONTH}-\\d|(?=... )${MONTH} \\d|\\d{1,4}([-/.])\\d\\d?\\1|\\d+月|4[3-9]\\d{3}$)`,
  "iu",
);

/** A single number is both limits. Returns undefined for a cell that gives none. */
function rangeIn(cells: CsvRow, column: ColumnName, warn: WarnOfRow): Range | undefined {
  const [written, header] = [given(cells, column), headerOf(cells, column)];
  const text = written.replace(REMARK, "");
  if (text === "" || (column === "range" && /^(?:no|false|off)$/i.test(text))) return undefined;
  const pair = RANGE.exec(text) ?? (/min.*max/i.test(header) ? MIN_AND_MAX.exec(text) : null);
  if (DATE.test(text) && !/^max/i.test(text))
    cells.problem(
      column,
      'expected a number or a range, but the spreadsheet seems to have turned a range into a date: write it like "2 to 20", or format the column as text and type it again',
      "the spreadsheet seems to have turned a range into a date; type it again, such as 2-20",
    );
  else if (pair === null && (column === "range" || SCALES.test(written))) {
    if (given(cells, "maxReplicas") === "")
      warn(
        column,
        `"${written}" in "${header}" is no range such as 2-20, so it gives no HorizontalPodAutoscaler`,
      );
    if (column === "range") return undefined;
  }
  const min = pair ? Number(pair[1]) : /^\d+$/.test(text) ? Number(text) : cells.count(column);
  const max = pair ? Number(pair[2]) : min;
  if (max < min) cells.problem(column, `expected the minimum first, as in ${max}-${min}`);
  if (max > SIMULATION_LIMITS.podsPerWorkload)
    cells.problem(column, `expected at most ${SIMULATION_LIMITS.podsPerWorkload}`);
  return { min, max };
}
