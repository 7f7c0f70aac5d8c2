/** The smallest designs in which the loss of a site, or the update of a DaemonSet, decides a later failure. */
import { app } from "../outages/company.ts";

const centre = (name: string) => ({
  name,
  nodePools: [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }],
});
export const TWO_SITES = {
  topology: {
    sites: [
      { name: "city", centres: [centre("a"), centre("b")] },
      { name: "remote", centres: [centre("far")] },
    ],
    links: ["a b", "a far", "b far"].map((pair) => ({ between: pair.split(" "), oneWay: "1ms" })),
  },
  horizon: "2h",
  objectives: [{ metric: "rto", of: "deployment/default/web", atMost: "3m" }],
};

export const HIGH = { priorityClassName: "high" };

/** After the loss of centre a, search needs 1 CPU more on the other node, which either logs or worker can give. */
export function daemonDesign(podOfLogs: object = {}): object[] {
  const [logs] = app("logs", 1, { kind: "DaemonSet", pod: podOfLogs }) as [{ spec: object }];
  return [
    { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 1000 },
    { ...logs, spec: { ...logs.spec, replicas: undefined } },
    ...app("search", 1, { cpu: 7, pod: HIGH }),
    ...app("worker", 1),
  ];
}
