/** A small cluster over two sites, for tests of runbooks. */
import { nodePool, workloadOf } from "../../small-scenario.ts";

const centre = (name: string) => ({ name, nodePools: [nodePool("app", 1)] });

/** The Service `web` selects two pods in the city, and a standby in the remote site that is scaled to zero. */
export function twoSites(spec: object): object {
  const city = { nodeSelector: { "topology.kubernetes.io/region": "city" } };
  const service = { selector: { tier: "web" }, ports: [{ port: 80 }] };
  const standby = workloadOf("standby", 0, { nodeSelector: { "topology.kubernetes.io/region": "remote" } });
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "runbook" },
    spec: {
      replications: 1,
      warmUp: "1m",
      horizon: "15m",
      controlPlane: { managed: true },
      topology: {
        sites: [
          { name: "city", centres: [centre("a"), centre("b")] },
          { name: "remote", centres: [centre("far")] },
        ],
      },
      workload: {
        objects: [
          withLabel(workloadOf("web", 2, city)),
          withLabel(standby),
          { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec: service },
        ],
        traffic: [{ service: "default/web", from: { city: "10/s" } }],
      },
      ...spec,
    },
  };
}

function withLabel(workload: object): object {
  return JSON.parse(JSON.stringify(workload).replace(/"labels":\{/, '"labels":{"tier":"web",'));
}

export const CITY_LOST = { name: "city-lost", kind: "power", scope: { site: "city" }, at: "2m" };
export const SCALE_STANDBY = { scale: { of: "deployment/default/standby", replicas: 2 } };
