/** Figures and names as a sentence has them. */
import { subjectOf } from "../base/metrics/subject.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";

/** How many nines a share has: 0.999 has 3, 0.9995 has 3.3. */
export function ninesText(share: number): string {
  if (share >= 1) return "infinite";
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
  service: "Service",
  arrival: "arrival stream",
};

const DEFAULT_NAMESPACE = "default/";

/** `deployment/shop/web`: shop/web; without the namespace `default`. */
export function nameText(of: string): string {
  const { name } = subjectOf(of);
  return (name.startsWith(DEFAULT_NAMESPACE) ? name.slice(DEFAULT_NAMESPACE.length) : name) || of;
}

/** `statefulset/default/db`: StatefulSet db. */
export function subjectText(of: string): string {
  const kind = workloadKindOfSubject(of)?.label ?? KINDS[subjectOf(of).kind];
  return kind === undefined ? of : `${kind} ${nameText(of)}`;
}

/** The first letter large, as a sentence begins; names of programs stay as they are. */
export function sentence(text: string): string {
  if (/^(?:etcd|kube-)/.test(text)) return text;
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}
