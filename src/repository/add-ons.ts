/**
 * Recognises the remote charts that a scenario can do without.
 *
 * Nearly every repository for Flux or Argo CD installs its monitoring from remote charts, and a missing chart allows no PASS.
 * `seatrial init` therefore assumes that nothing needs a chart that is known to serve no request of an application, and
 * to place, start or change no pod. The manifests can contradict that: a workload shares its namespace, or names a host in it.
 *
 * For example, `grafana` in the namespace `monitoring` is such an add-on, unless a pod has the address `grafana.monitoring`.
 * `redis`, `ingress-nginx` and every unknown chart never are.
 */

import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { ALL_SIGNS } from "../scenario/applications/signs.ts";
import { namespaceOf } from "./deployers/context.ts";
import { isWorkload } from "./environments.ts";
import type { ChartSource } from "./types.ts";

const ADD_ON_CHARTS: ReadonlySet<string> = new Set([
  // Metrics, logs and dashboards. The charts that feed an autoscaler, such as metrics-server, are not among them.
  ...ALL_SIGNS.flatMap(({ monitoring }) => monitoring?.charts ?? []),
  "alloy",
  "fluent-bit",
  "grafana",
  "headlamp",
  "kube-state-metrics",
  "kubernetes-dashboard",
  "promtail",
  "tempo",
  // They write Secrets, which outlast them.
  "cert-manager",
  "external-secrets",
  "sealed-secrets",
  // They act only when the configuration changes.
  "argo-cd",
  "reloader",
]);

/** `documents` are the objects that were rendered for the same cluster. */
export function isUnrelatedAddOn(
  { chart, namespace }: ChartSource,
  documents: readonly YamlDocument[],
): boolean {
  if (typeof chart === "string" || !ADD_ON_CHARTS.has(chart.name)) return false;
  const namesHost = (value: unknown): boolean =>
    typeof value === "string" &&
    value
      .split(/[^\w.-]+/)
      .map((word) => word.split("."))
      .some(([, second, third = "svc"]) => second === namespace && third === "svc");
  return !documents.some(
    ({ data }) => (isWorkload(data) && namespaceOf(data) === namespace) || leavesOf(data).some(namesHost),
  );
}

function leavesOf(value: unknown): unknown[] {
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(leavesOf) : [value];
}
