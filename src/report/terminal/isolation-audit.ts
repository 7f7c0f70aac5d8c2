/** Formats the output of `seatrial isolation check`: the isolation rules that a cluster snapshot violates. */

import { counted, listLines, tableLines } from "../../base/text-table.ts";
import { termFor } from "../../base/topology-terms.ts";
import { DOMAINS } from "../../cluster/isolation/rules/dimensions.ts";
import type { Finding, SnapshotAudit } from "../../cluster/isolation/rules/snapshot.ts";

/** This many pods and workloads are listed; the rest are only counted. */
const PODS_SHOWN = 3;
const WORKLOADS_SHOWN = 20;

/**
 * The column headers for the failure domains. They say "zone" and "region" for centre and site, because a
 * snapshot's topology comes from those node labels.
 */
const DOMAIN_HEADERS = DOMAINS.map((domain) => termFor(domain, { centre: "zone", site: "region" }));

export function auditLines({ findings, carried }: SnapshotAudit): string[] {
  const violated = findings.filter(({ extent }) => extent > 0);
  const required = violated.filter(({ ruling }) => ruling.level === "required");
  const preferred = violated.filter(({ ruling }) => ruling.level === "preferred");
  const satisfied = findings.length - violated.length;
  const head = `${counted(required.length, "rule")} broken, ${counted(preferred.length, "preference")} not met, ${satisfied} satisfied`;
  const section = (title: string, list: readonly Finding[]): string[] =>
    list.length === 0 ? [] : ["", title, ...listLines(list.map(findingCells)).map((line) => `  ${line}`)];
  // Sort the workloads by the largest fraction of their pods that runs in a single centre (zone). Losing a
  // zone is the failure that operators usually plan for.
  const worst = carried
    .filter(({ running }) => running > 1)
    .toSorted((a, b) => b.fullest.centre.pods / b.running - a.fullest.centre.pods / a.running);
  const rows = worst.slice(0, WORKLOADS_SHOWN).map(({ workload, running, fullest }) => [
    workload,
    String(running),
    ...DOMAINS.map((domain) => {
      const { pods, place } = fullest[domain];
      return place === "" ? "–" : `${Math.round((100 * pods) / running)} % ${place}`;
    }),
  ]);
  const more = worst.length - rows.length;
  return [
    head,
    ...section("Broken", required),
    ...section("Not met", preferred),
    ...(rows.length === 0
      ? []
      : ["", ...tableLines({ header: ["Most pods in one domain", "pods", ...DOMAIN_HEADERS], rows })]),
    ...(more > 0 ? [`and ${counted(more, "more workload")}; --json lists them all`] : []),
  ];
}

function findingCells({ ruling, extent, pods }: Finding): string[] {
  const { rule, workload, dimension } = ruling;
  const named = pods.slice(0, PODS_SHOWN).join(", ");
  const others = pods.length > PODS_SHOWN ? ` and ${pods.length - PODS_SHOWN} more` : "";
  return [workload === "" ? "all" : workload, dimension, rule, counted(extent, "pod"), `${named}${others}`];
}
