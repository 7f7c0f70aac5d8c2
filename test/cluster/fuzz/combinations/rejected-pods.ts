/** Adds a workload whose pods Pod Security rejects, from the start or after a scale-up. */
import type { Draft } from "./draft.ts";

export const LOCKED_NAMESPACE = "locked";

export function addRejectedPods(d: Draft): void {
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  d.addObject("v1", "Namespace", { name: LOCKED_NAMESPACE, namespace: undefined, labels }, {});
  const replicas = d.pick([0, 2]);
  const { kind, name } = d.addWorkload(
    d.pick(["Deployment", "StatefulSet"]),
    "root",
    replicas,
    LOCKED_NAMESPACE,
  );
  d.add("workload.traffic", { service: `${LOCKED_NAMESPACE}/${name}`, from: { metro: "5/s" } });
  if (replicas === 0) {
    const target = kind === "Deployment" ? "deployment" : "statefulSet";
    d.add("workload.rollouts", {
      at: d.time(),
      [target]: `${LOCKED_NAMESPACE}/${name}`,
      change: { replicas: 2 },
    });
  }
}
