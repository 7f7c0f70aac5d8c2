/** Figures and names as a sentence has them. */
import { type Micros, SECOND } from "../base/units/time.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";

/** A span as people say it: `0.4 s`, `75 s`, `9 min 18 s`, `2 h 5 min`. */
export function spanText(us: Micros): string {
  const seconds = us / SECOND;
  if (seconds < 9.95) return `${Number(seconds.toFixed(1))} s`;
  const whole = Math.round(seconds);
  if (whole < 120) return `${whole} s`;
  if (whole < 7200) return joined(Math.floor(whole / 60), "min", whole % 60, "s");
  const minutes = Math.round(whole / 60);
  return joined(Math.floor(minutes / 60), "h", minutes % 60, "min");
}

function joined(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large} ${largeUnit}` : `${large} ${largeUnit} ${small} ${smallUnit}`;
}

/** A share in percent, with as many digits as tell it from 0 and from 1. */
export function percentText(share: number): string {
  const percent = 100 * share;
  const rest = Math.min(percent, 100 - percent);
  const decimals = rest === 0 || rest >= 10 ? 0 : rest >= 1 ? 1 : rest >= 0.1 ? 2 : 3;
  return `${Number(percent.toFixed(decimals))} %`;
}

/** How many nines a share has: 0.999 has 3, 0.9995 has 3.3. */
export function ninesText(share: number): string {
  if (share >= 1) return "all";
  return Math.max(0, -Math.log(1 - Math.max(0, share)) / Math.LN10).toFixed(1);
}

/** `1 pod`, `3 pods`; a mean over runs keeps one decimal. */
export function countText(count: number, noun: string): string {
  const shown = Number(count.toFixed(1));
  return `${shown} ${noun}${shown === 1 ? "" : "s"}`;
}

/** `3 pods`, `3 to 4 pods` where runs differ. */
export function rangeText(counts: readonly number[], noun: string): string {
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  return least === most ? countText(most, noun) : `${least} to ${countText(most, noun)}`;
}

/** `a`, `a and b`, `a, b and 3 more`. */
export function listText(names: readonly string[], max = 3): string {
  if (names.length <= 1) return names[0] ?? "";
  if (names.length > max) return `${names.slice(0, max).join(", ")} and ${names.length - max} more`;
  return `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/** Labels of the subjects that are not workloads. */
const KINDS: Readonly<Record<string, string>> = {
  cronjob: "CronJob",
  pod: "pod",
  service: "service",
  arrival: "arrivals",
};

/** `deployment/shop/web`: shop/web; without the namespace `default`. */
export function nameText(of: string): string {
  const [, ...rest] = of.split("/");
  return (rest.length > 1 && rest[0] === "default" ? rest.slice(1) : rest).join("/") || of;
}

/** `statefulset/default/db`: StatefulSet db. */
export function subjectText(of: string): string {
  const kind = workloadKindOfSubject(of)?.label ?? KINDS[of.split("/", 1)[0] ?? ""];
  return kind === undefined ? of : `${kind} ${nameText(of)}`;
}

/** The first letter large, as a sentence begins; names of programs stay as they are. */
export function sentence(text: string): string {
  if (/^(?:etcd|kube-)/.test(text)) return text;
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}
