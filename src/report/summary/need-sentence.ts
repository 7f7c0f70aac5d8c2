/** Says that a Service needs another, and where to delete that call if it is only inferred. */

import { callKey, type ObjectLines } from "../../base/metrics/settings.ts";
import { nameText } from "../../base/words.ts";
import { sourcePlaceText } from "../causes.ts";
import type { ServiceRow } from "./types.ts";

export function needSentence(
  { name, workloads }: Pick<ServiceRow, "name" | "workloads">,
  callee: string,
  table: ObjectLines = {},
): string {
  const need = `${name} needs ${nameText(callee)}`;
  const keys = [...workloads.map((caller) => callKey(callee, caller)), callKey(callee)];
  const [call] = keys.flatMap((key) => table[key] ?? []);
  const line = call?.lines["workload.calls"];
  if (call === undefined || line === undefined) return `${need}.`;
  const file = call.files?.["workload.calls"] ?? call.file;
  return `${need} (inferred; ${sourcePlaceText({ file, line })}).`;
}
