/** The features of service meshes, for the table in features.ts. */
import type { Draft, Mapping } from "./draft.ts";

const ISTIO = "networking.istio.io/v1";

function annotate(spec: Mapping, key: "labels" | "annotations", values: Mapping): void {
  const { metadata } = spec.template as { metadata: Record<string, Mapping | undefined> };
  metadata[key] = { ...metadata[key], ...values };
}

function addIstio(d: Draft): void {
  for (const { spec } of d.workloads) {
    const config = {
      ...d.sometimes({ holdApplicationUntilProxyStarts: true }),
      ...d.sometimes({ terminationDrainDuration: d.pick(["0s", "20s", "2m"]) }),
      ...d.sometimes({ proxyMetadata: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true" } }),
    };
    annotate(spec, "labels", { "sidecar.istio.io/inject": String(d.chance(0.85)) });
    annotate(spec, "annotations", { "proxy.istio.io/config": JSON.stringify(config) });
  }
}

function addLinkerd(d: Draft): void {
  for (const { spec } of d.workloads)
    annotate(spec, "annotations", {
      "linkerd.io/inject": "enabled",
      ...d.sometimes({ "config.alpha.linkerd.io/proxy-wait-before-exit-seconds": "10" }),
    });
}

function addMesh(d: Draft): void {
  d.pick([addIstio, addIstio, addLinkerd])(d);
  d.set("workload", d.sometimes({ nativeSidecars: false }));
  if (d.chance(0.8)) d.traffic.inCluster = true;
}

/** Splits the requests of `web` among subsets, or sends some to another Service. */
function addIstioRoutes(d: Draft): void {
  const canary = d.addWorkload("Deployment", "canary", d.integer(1, 2));
  annotate(d.web.spec, "labels", { version: "v1" });
  annotate(canary.spec, "labels", { version: "v2" });
  const outlierDetection = {
    baseEjectionTime: d.pick(["5s", "30s"]),
    maxEjectionPercent: d.pick([10, 50, 100]),
    ...d.sometimes({ minHealthPercent: 50 }),
  };
  const trafficPolicy = {
    ...d.sometimes({ outlierDetection }),
    ...d.sometimes({ connectionPool: { tcp: { connectTimeout: "1s" } } }),
  };
  const subsets = ["v1", "v2"].map((name) => ({ name, labels: { version: name } }));
  d.addObject(
    ISTIO,
    "DestinationRule",
    { name: "all" },
    { spec: { host: "*.local", trafficPolicy, subsets } },
  );
  const other = d.pick([{ host: "canary" }, { host: "canary", subset: "v2" }, { host: "web", subset: "v2" }]);
  const route = [
    { destination: { host: "web", subset: "v1" }, weight: 80 },
    { destination: other, weight: d.pick([0, 20]) },
  ];
  const retries = { attempts: d.pick([0, 3]), ...d.sometimes({ perTryTimeout: "500ms", retryOn: "5xx" }) };
  const http = [{ route, ...d.sometimes({ retries }) }];
  d.addObject(ISTIO, "VirtualService", { name: "web" }, { spec: { hosts: ["web"], http } });
}

export const MESH_FEATURES = {
  mesh: { chance: 0.15, apply: addMesh },
  istioRoutes: { chance: 0.6, needs: ["mesh"], apply: addIstioRoutes },
};
