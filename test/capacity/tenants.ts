/** Generates two tenants with rules between them, priorities and a DaemonSet, to add to other workloads. */
import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { workloadOf } from "../small-scenario.ts";

export interface Tenants {
  readonly objects: readonly object[];
  readonly isolation: readonly object[];
}

/** A workload in a namespace of the same name. */
export function tenantWorkload(
  name: string,
  replicas: number | undefined,
  cpu: number,
  pod: object = {},
  kind = "Deployment",
): object {
  const containers = [{ name, image: name, resources: { requests: { cpu: `${cpu}` } } }];
  const workload = workloadOf(name, 0, { containers, ...pod }, kind) as { spec: object };
  return { ...workload, metadata: { name, namespace: name }, spec: { ...workload.spec, replicas } };
}

/** A required anti-affinity against the pods of a workload in any namespace. */
export function awayFrom(name: string, topologyKey = "kubernetes.io/hostname"): object {
  const term = { topologyKey, namespaceSelector: {}, labelSelector: { matchLabels: { app: name } } };
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
}

export const HIGH_PRIORITY = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: "high" },
  value: 1000,
};

export const PAY_APART_FROM_GUEST = { name: "cards", of: "namespace/pay", apartFrom: "namespace/guest" };

export function tenantsOf(seed: number): Tenants {
  const random = new RandomStreams("tenants").counted("inputs");
  let count = 0;
  const oneOf = <Value>(...values: Value[]): Value =>
    present(values[Math.floor(random.uniform(seed, count++) * values.length)], "there is a value");
  const rule = oneOf("apartFrom", "apartFrom", "apartFrom", "antiAffinity", "apart", "both", "none");
  const isGuestAlone = rule === "apart" || rule === "both";
  const urgent = oneOf("pay", "pay", "guest", "neither");
  const priorityOf = (name: string) => (name === urgent ? { priorityClassName: "high" } : {});
  const daemon = oneOf<object | false>(false, {}, { priorityClassName: "system-node-critical" });
  const objects = [
    HIGH_PRIORITY,
    tenantWorkload("pay", oneOf(2, 3, 5), oneOf(0.5, 1, 1.5), priorityOf("pay")),
    // A scenario is refused if today's nodes, of which there are at least three, are too few for `apart`.
    tenantWorkload("guest", isGuestAlone ? oneOf(2, 3) : oneOf(2, 4, 6), oneOf(0.5, 1.5, 2.5), {
      ...priorityOf("guest"),
      ...(rule === "antiAffinity" && awayFrom("pay")),
    }),
    ...(daemon ? [tenantWorkload("agent", undefined, oneOf(0.1, 0.5), daemon, "DaemonSet")] : []),
  ];
  const isolation = [
    ...(rule === "apartFrom" || rule === "both" ? [PAY_APART_FROM_GUEST] : []),
    ...(isGuestAlone ? [{ name: "alone", of: "namespace/guest", apart: "node" }] : []),
  ];
  return { objects, isolation };
}
