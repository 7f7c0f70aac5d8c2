/** Adds a StatefulSet whose pods start in the states that a snapshot can show. */
import type { Draft, Mapping } from "./draft.ts";

const waiting = (phase: string, reason: string): Mapping => ({
  phase,
  containerStatuses: [{ name: "main", restartCount: 3, state: { waiting: { reason } } }],
});

const STATES: readonly { readonly status: Mapping; readonly metadata?: Mapping }[] = [
  { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } },
  { status: { phase: "Running" } },
  { status: waiting("Running", "CrashLoopBackOff") },
  { status: waiting("Pending", "ImagePullBackOff") },
  {
    status: { phase: "Succeeded" },
    metadata: { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["example.com/hold"] },
  },
];

export function addBrokenPods(d: Draft): void {
  const replicas = d.integer(1, 2);
  const { name, kind, pod, container, selector } = d.addWorkload("StatefulSet", "broken", replicas);
  container.resources = { requests: { cpu: "10m" } };
  const ownerReferences = [{ apiVersion: "apps/v1", kind, name, controller: true }];
  for (const [ordinal, nodeName] of d.nodes.slice(0, replicas).entries()) {
    const { status, metadata } = d.pick(STATES);
    const own = { name: `${name}-${ordinal}`, labels: { app: name }, ownerReferences, ...metadata };
    d.addObject("v1", "Pod", own, { spec: { ...pod, nodeName }, status });
  }
  const policy = d.sometimes({ unhealthyPodEvictionPolicy: "AlwaysAllow" });
  d.addObject(
    "policy/v1",
    "PodDisruptionBudget",
    { name },
    { spec: { selector, minAvailable: 1, ...policy } },
  );
  d.add("workload.traffic", { service: `shop/${name}`, from: { metro: "5/s" } });
}
