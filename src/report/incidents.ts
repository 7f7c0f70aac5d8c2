/** What happened, in words: the failures of a study, from their rows. */
import type { Micros } from "../base/units/time.js";
import { at } from "./condition-sentences.js";
import type { StudyResult } from "./result.js";
import { listText, spanText, subjectText } from "./words.js";

/** One failure as it struck in the first run that had it. */
export interface Incident {
  readonly name: string;
  readonly kind: string;
  readonly scope: string;
  readonly atUs: Micros;
  /** null: not before the run ended. */
  readonly endedUs: Micros | null;
  /** undefined: nobody repairs it. */
  readonly repairDueUs?: Micros | undefined;
}

/** Each failure once, in order of time. */
export function incidentsOf({ runs }: Pick<StudyResult, "runs">): Incident[] {
  const incidents = new Map<string, Incident>();
  for (const run of runs) {
    for (const { failure, kind, scope, atUs, endedUs, repairDueUs } of [
      ...run.failures,
      ...(run.unfelt ?? []),
    ]) {
      if (!incidents.has(failure))
        incidents.set(failure, { name: failure, kind, scope, atUs, endedUs, repairDueUs });
    }
  }
  return [...incidents.values()].sort((a, b) => a.atUs - b.atUs);
}

/** One sentence on all of them; "" where nothing failed. */
export function incidentSentence(incidents: readonly Incident[]): string {
  const [first] = incidents;
  if (first === undefined) return "";
  const together = incidents.every(
    (one) =>
      one.kind === first.kind &&
      one.atUs === first.atUs &&
      one.endedUs === first.endedUs &&
      one.repairDueUs === first.repairDueUs,
  );
  if (together) return `${struck(first.kind, incidents)} ${whenOf(first)}.`;
  if (incidents.length > MANY) {
    const names = new Set(incidents.map(({ name }) => name.replace(/#\d+$/, "")));
    return `${incidents.length} failures struck (${listText([...names])}), the first at ${at(first.atUs)}.`;
  }
  return `${incidents.map((one) => `${struck(one.kind, [one])} ${whenOf(one)}`).join("; ")}.`;
}

const MANY = 2;

function struck(kind: string, incidents: readonly Incident[]): string {
  const places = [...new Set(incidents.flatMap(({ scope }) => placesOf(scope)))];
  const who = placeText(places);
  const many = places.length > 1;
  switch (kind) {
    case "power":
      return `${who} lost ${many ? "their" : "its"} power`;
    case "isolate":
      return `${who} ${many ? "were" : "was"} cut off from the rest`;
    case "crash":
      return `${who} ${many || isRestartedByKubelets(incidents) ? "were" : "was"} killed`;
    case "terminate":
      return `${who} ${many ? "were" : "was"} asked to end`;
    case "pause":
      return `${who} stood still`;
    case "slow":
      if (places.every((place) => place.startsWith("etcd member/")))
        return `the ${many ? "disks" : "disk"} of ${who} ${many ? "were" : "was"} slow`;
      return `${who} ${many ? "were" : "was"} slow or lost packets`;
    case "cut":
      return `${who} carried nothing`;
    case "loseApi":
      return `the kubelets of ${who} reached no API server`;
    case "clock":
      return `the clocks of ${who} went wrong`;
    case "certificate":
      return `${certificatesOf(places, who)} expired`;
    case "notReady":
      return `the kubelets of ${who} called ${many ? "them" : "it"} not ready`;
    case "shutdown":
      return `${who} ${many ? "were" : "was"} shut down`;
    case "drain":
      return `${who} ${many ? "were" : "was"} drained`;
    default:
      return `${kind} of ${who}`;
  }
}

/** Whose they are, and what for. */
function certificatesOf(places: readonly string[], who: string): string {
  const are = (start: string): boolean => places.every((place) => place.startsWith(start));
  const noun = places.length > 1 ? "certificates" : "certificate";
  if (are("API server/")) return `the serving ${noun} of ${who}`;
  if (are("etcd member/")) return `the peer ${noun} of ${who}`;
  if (are("kube-")) return `the client ${noun} of ${who}`;
  return places.some((place) => /^(API|etcd|kube-)/.test(place))
    ? `the certificates of ${who}`
    : `the client certificates of the kubelets of ${who}`;
}

/** `centre/production`: centre production; a line that is cut in both directions is one place. */
function placesOf(scope: string): string[] {
  const targets = scope.split(/ (?!of\/)/);
  return targets.map((target) => {
    const [, what = "", workload = ""] = RESTARTED.exec(target) ?? [];
    if (what !== "") return `the ${what}/of ${subjectText(workload)}`;
    const [, from = "", to = ""] = /^link\/(.*)>(.*)$/.exec(target) ?? [];
    if (from === "")
      return target.replace(/^kube-apiserver\//, "API server/").replace(/^etcd\//, "etcd member/");
    if (targets.includes(`link/${to}>${from}`)) return `the line between/${[from, to].sort().join(" and ")}`;
    return `the line/from ${from} to ${to}`;
  });
}

/** `node a`, `nodes a, b and c`. */
function placeText(places: readonly string[]): string {
  const kinds = new Set(places.map((place) => place.split("/", 1)[0] ?? ""));
  const [kind = ""] = kinds;
  const names = places.map((place) => place.slice(place.indexOf("/") + 1));
  if (kinds.size > 1 || kind.startsWith("the "))
    return listText(places.map((place) => place.replace("/", " ")));
  return `${kind}${names.length > 1 ? "s" : ""} ${listText(names)}`;
}

const RESTARTED = /^(containers|sandboxes) of\/(.*)$/;

/** Containers and sandboxes: nobody repairs them, and they are soon back all the same. */
function isRestartedByKubelets(incidents: readonly Incident[]): boolean {
  return incidents.every(({ scope }) => RESTARTED.test(scope));
}

function whenOf(incident: Incident): string {
  const { atUs, endedUs, repairDueUs, kind } = incident;
  const from = `at ${at(atUs)}`;
  if (kind === "certificate") {
    const renewed = endedUs === null ? "not renewed in the run" : `renewed after ${spanText(endedUs - atUs)}`;
    return `${from}, ${renewed}`;
  }
  if (endedUs !== null) return `${from}, for ${spanText(endedUs - atUs)}`;
  if (repairDueUs !== undefined)
    return `${from}, for ${spanText(repairDueUs - atUs)}, beyond the end of the run`;
  return isRestartedByKubelets([incident]) || kind === "drain" ? from : `${from}, for good`;
}
