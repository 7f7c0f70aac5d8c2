/** Users in zone a call web, which calls a store whose primary is beside it. Zone b is 1 ms away, and c 10 ms. */
import { DB, run, service, withVolumes, workload } from "./harness.ts";

export const WEB = "deployment/default/web";

export interface Callers {
  readonly rule?: object;
  readonly copies?: object;
  /** The zones of the store's pods. */
  readonly zones?: readonly string[];
  readonly users?: object;
  readonly call?: object;
  readonly load?: readonly object[];
  readonly [field: string]: unknown;
}

export function callers({
  rule,
  copies,
  zones = rule ? ["a", "b", "c"] : ["a"],
  users,
  call,
  load,
  ...spec
}: Callers) {
  const objects = [
    ...(spec.storage ? withVolumes(workload("db", zones)) : [workload("db", zones)]),
    workload("web", ["a"], { kind: "Deployment" }),
    ...["db", "web"].map((name) => service(name, { app: name })),
  ];
  const outcome = run([], {
    horizon: "4m",
    controlPlane: { managed: true },
    applications: rule && { rules: [{ of: DB, primaryIn: ["a"], ...rule }] },
    data: [{ of: DB, writes: "10/s", copies }],
    workload: {
      objects,
      traffic: [{ service: "web", from: { a: "10/s" }, inCluster: true, ...users }],
      calls: [{ from: WEB, to: "default/db", ...call }],
      load,
    },
    ...spec,
  });
  const causes = [...(outcome.result.causes ?? [])].sort((a, b) => b.failedRequests - a.failedRequests);
  return {
    ...outcome,
    cause: causes[0],
    responseMs: (name = "web") => 1000 * outcome.metric("responseTime", `service/default/${name}`).value,
  };
}
