import { describe, expect, it } from "vitest";
import { annotated, compiledShop, gapsOf, resource, type Shop, withContainer, withPod } from "./support.ts";

const ofWeb = (container: object, shop: Shop = {}): string[] =>
  gapsOf({ ...shop, patches: { "Deployment/web": withContainer(container) } });
const running = (script: string) => ({ exec: { command: ["sh", "-c", script] } });
const variable = (name: string, value: string) => ({ env: [{ name, value }] });

describe("a probe or a hook", () => {
  it.each([
    ["livenessProbe", { livenessProbe: running("pg_isready -h db") }],
    ["livenessProbe", { livenessProbe: running("nc -z $DB 80"), ...variable("DB", "db") }],
    ["readinessProbe", { readinessProbe: { tcpSocket: { host: "db.shop.svc", port: 80 } } }],
    ["lifecycle.preStop", { lifecycle: { preStop: running("curl http://reports/bye") } }],
    ["startupProbe", { startupProbe: running("pg_isready -h orders.c1x2y3.eu-west-1.rds.amazonaws.com") }],
  ])("is a gap if %s names a Service or a managed database", (key, container) => {
    expect(ofWeb(container)).toEqual([`deciding ${key}`]);
  });

  it("is no gap if it asks only its own pod or Service", () => {
    expect(ofWeb({ livenessProbe: running("curl localhost:80/db && curl http://web/") })).toEqual([]);
  });

  it("is no gap if the call states that probe", () => {
    const container = { livenessProbe: running("pg_isready -h db") };
    const callWith = (probe: string) => ({
      calls: [{ from: "deployment/shop/web", to: "shop/db", probes: [probe] }],
    });
    expect(ofWeb(container, { workload: callWith("liveness") })).toEqual([]);
    const withReadiness = { ...container, readinessProbe: { tcpSocket: { port: 80 } } };
    expect(ofWeb(withReadiness, { workload: callWith("readiness") })).toEqual(["deciding livenessProbe"]);
  });
});

describe("a setting", () => {
  it("is a gap if it names only some zones or nodes", () => {
    expect(ofWeb(variable("CACHE", "cache.eu-west-1a.example.com"))).toEqual(["deciding CACHE"]);
    expect(ofWeb({ args: ["--on=kubernetes.io/hostname=eu-west-1b-w-0"] })).toEqual(["deciding args"]);
    expect(ofWeb(variable("ZONES", "eu-west-1a,eu-west-1b,eu-west-1c"))).toEqual([]);
    expect(ofWeb(variable("REGION", "eu-west-1"))).toEqual([]);
  });

  it("names a zone with a common name only beside a word for zones", () => {
    const zones = { production: 2, dr: 2 };
    expect(ofWeb(variable("NODE_ENV", "production"), { zones })).toEqual([]);
    expect(ofWeb(variable("PRIMARY_ZONE", "production"), { zones })).toEqual(["deciding PRIMARY_ZONE"]);
  });

  it("may name the zone in which its pods are placed", () => {
    const containers = [{ name: "main", image: "app:1", ...variable("ZONE", "eu-west-1a") }];
    const nodeSelector = { "topology.kubernetes.io/zone": "eu-west-1a" };
    expect(gapsOf({ patches: { "Deployment/web": withPod({ containers, nodeSelector }) } })).toEqual([]);
  });

  it("leaves its value out of the inventory and the warnings", () => {
    const patches = {
      "Deployment/web": withContainer(variable("URL", "redis://u:s3cret@eu-west-1a.example.com")),
    };
    const { entries, problems } = compiledShop({ patches });
    expect(entries).toContainEqual(expect.objectContaining({ key: "URL", standing: "deciding" }));
    expect(JSON.stringify([entries, problems.list()])).not.toContain("s3cret");
  });
});

it("takes an annotation without a domain for harmless, unless it names something that can fail", () => {
  const withNote = (note: string) => gapsOf({ patches: { "Service/web": annotated({ note }) } });
  expect(withNote("the web shop")).toEqual([]);
  expect(withNote("http://reports/")).toEqual(["deciding note"]);
  expect(withNote("http://web/")).toEqual([]);
  expect(withNote("eu-west-1c")).toEqual(["deciding note"]);
});

describe("a Job", () => {
  const commandGaps = (script: string, namespace = "shop"): string[] => {
    const containers = [{ name: "main", image: "tools:1", command: ["sh", "-c", script] }];
    const jobTemplate = { spec: { template: { spec: { containers, restartPolicy: "Never" } } } };
    const cronJob = resource(
      "CronJob",
      "nightly",
      { schedule: "0 1 * * *", jobTemplate },
      namespace,
      "batch",
    );
    return gapsOf({ objects: [cronJob] }).filter((gap) => gap.endsWith(" command"));
  };

  it.each([
    "kubectl scale deployment/web --replicas=1",
    "kubectl delete pod -l app=db",
    "kubectl scale deploy --all --replicas=0",
    "kubectl cordon $NODE",
    "kubectl get deploy -o name | xargs kubectl scale --replicas=0",
  ])("decides if it runs %s", (script) => {
    expect(commandGaps(script)).toEqual(["deciding command"]);
  });

  it("reaches another namespace only by naming it", () => {
    expect(commandGaps("kubectl -n shop rollout restart deploy web", "ops")).toEqual(["deciding command"]);
    expect(commandGaps("kubectl delete pods --all", "ops")).toEqual(["offPath command"]);
  });

  it("reaches any namespace through a variable that it computes", () => {
    expect(commandGaps('kubectl -n "$NS" scale deploy web --replicas=0', "ops")).toEqual([
      "deciding command",
    ]);
  });

  it("does not decide if it removes finished pods or Secrets anywhere", () => {
    expect(
      commandGaps("kubectl delete pods -A --field-selector=status.phase=Failed; kubectl delete secret -A x"),
    ).toEqual([]);
  });

  it("is read from a mounted script, with its variables", () => {
    const data = { "run.sh": "kubectl -n $NS scale deploy --all --replicas=0" };
    const script = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "script", namespace: "ops" },
      data,
    };
    const gapsFor = (namespace: string): string[] => {
      const volumeMounts = [{ name: "script", mountPath: "/s" }];
      const containers = [
        {
          name: "main",
          image: "tools:1",
          command: ["/s/run.sh"],
          volumeMounts,
          ...variable("NS", namespace),
        },
      ];
      const volumes = [{ name: "script", configMap: { name: "script" } }];
      const template = { spec: { containers, volumes, restartPolicy: "Never" } };
      return gapsOf({ objects: [script, resource("Job", "once", { template }, "ops", "batch")] });
    };
    expect([gapsFor("shop"), gapsFor("lab")]).toEqual([["deciding command"], ["offPath command"]]);
  });

  it("does not decide as a client, or if it changes something else", () => {
    expect(commandGaps("pg_dump -h db; kubectl get deploy web; kubectl delete secret web")).toEqual([]);
    expect(commandGaps("kubectl scale deployment/reports --replicas=0")).toEqual(["offPath command"]);
  });
});
