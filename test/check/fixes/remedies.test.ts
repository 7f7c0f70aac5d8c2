import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { applicationOf, questionAboutRestart } from "../../../src/remedies/manifests/replication.ts";
import { oneAtATime, surgeFirst } from "../../../src/remedies/workloads/disruptions.ts";
import { requireSpread, spreadAllMembers, unpin } from "../../../src/remedies/workloads/placement.ts";
import { preStopSleep, readinessProbe, shorterTolerations } from "../../../src/remedies/workloads/pods.ts";
import type { Remedy } from "../../../src/remedies/workloads/remedy.ts";
import { oddMembers, secondReplica } from "../../../src/remedies/workloads/replicas.ts";
import type { ApplicationsInput } from "../../../src/scenario/schema/applications.ts";
import {
  application,
  budget,
  claim,
  DATA,
  document,
  manifestsOf,
  type Parts,
  ZONE,
  zoneSpread,
} from "./applications.ts";

const STATEFUL = "statefulset/default/a";

/** Returns the changed objects, the obstacle, or undefined. */
function apply(remedy: Remedy, text: string, subject = "deployment/default/a"): unknown {
  const manifests = manifestsOf(text);
  const result = remedy(present(manifests.target(subject), subject), {
    zones: ["a", "b", "c"],
    knowsNodes: true,
  });
  if (result === undefined || "obstacle" in result) return result?.obstacle;
  return manifests.written.changes(result.edits).map(({ after }) => after);
}

describe("what the user and the profiles say about a workload", () => {
  const cluster = { zones: ["a", "b", "c"], knowsNodes: true };
  const targetOf = (text: string, subject: string, applications?: ApplicationsInput) =>
    present(manifestsOf(text, applications).target(subject), subject);

  it("lets a rule of seatrial.yaml make a StatefulSet scalable", () => {
    const text = application("a", { kind: "StatefulSet" });
    const scaled = (of: string) =>
      secondReplica(targetOf(text, STATEFUL, { rules: [{ of, serves: "any" }] }), cluster);
    expect(scaled("statefulset/a")).toMatchObject({ summary: "replicas 1 -> 2" });
    expect(scaled("statefulset/*/*")).toMatchObject({ summary: "replicas 1 -> 2" });
    expect(scaled("statefulset/b")).toHaveProperty("obstacle");
  });

  it("reads the long form of the annotation", () => {
    const annotations = { "seatrial.dev/application": "{ serves: any }" };
    const target = targetOf(application("a", { kind: "StatefulSet", annotations }), STATEFUL);
    expect(secondReplica(target, cluster)).toMatchObject({ summary: "replicas 1 -> 2" });
  });

  it("does not treat a database's proxy as a member or a data store", () => {
    const ports = [{ containerPort: 5432 }];
    const text =
      application("db", {
        kind: "StatefulSet",
        spec: { replicas: 3 },
        container: { image: "bitnami/postgresql-repmgr:17" },
      }) + application("a", { container: { image: "bitnami/pgpool:4", ports } });
    const target = targetOf(text, "deployment/default/a");
    expect(applicationOf(target)?.members).toHaveLength(2);
    expect(secondReplica(target, cluster)).toMatchObject({ summary: "replicas 1 -> 2", question: undefined });
    expect(questionAboutRestart(target)).toBeUndefined();
  });
});

describe("more replicas", () => {
  it.each<[string, Parts, string]>([
    ["a claim without a manifest", { pod: DATA }, "claim data"],
    ["data in a hostPath", { pod: { volumes: [{ name: "d", hostPath: { path: "/srv/d" } }] } }, "hostPath"],
    ["the image of a cache", { container: { image: "docker.io/library/redis:7-alpine" } }, "image redis"],
    [
      "an image named after a database",
      { container: { image: "shop/orders-db@sha256:00" } },
      "image orders-db",
    ],
    ["an operator without leader election", { container: { image: "prometheus-operator:v1" } }, "coordinate"],
    ["the port of a database", { container: { ports: [{ containerPort: 5432 }] } }, "port 5432"],
  ])("are refused for %s", (_, parts, term) => {
    const obstacle = apply(secondReplica, application("a", parts));
    expect(obstacle).toContain(term);
    expect(obstacle).toMatchSnapshot();
  });

  it.each(["oliver006/redis_exporter", "edoburu/pgbouncer", "shop/feedback", "shop/postgres-operator"])(
    "are offered for the image %s",
    (image) => {
      expect(apply(secondReplica, application("a", { container: { image } }))).toMatchObject([
        { spec: { replicas: 2 } },
      ]);
    },
  );

  it("are offered for a disk only if it is read-only", () => {
    const withDisk = (readOnly: boolean): string =>
      application("a", { pod: { volumes: [{ name: "d", gcePersistentDisk: { pdName: "d", readOnly } }] } });
    expect(apply(secondReplica, withDisk(false))).toContain("attaches to one node");
    expect(apply(secondReplica, withDisk(true))).toMatchObject([{ spec: { replicas: 2 } }]);
  });

  it("depend on the access mode of a shared claim", () => {
    const text = application("a", { pod: DATA });
    expect(apply(secondReplica, text + claim())).toContain("attaches to one node");
    expect(apply(secondReplica, text + claim("ReadWriteMany"))).toMatchObject([{ spec: { replicas: 2 } }]);
  });

  it("are refused for an unknown StatefulSet, unless its pods are declared interchangeable", () => {
    const annotations = { "seatrial.dev/application": "any" };
    const obstacle = apply(secondReplica, application("a", { kind: "StatefulSet" }), STATEFUL);
    expect(obstacle).toBeTypeOf("string");
    expect(obstacle).toMatchSnapshot();
    expect(
      apply(secondReplica, application("a", { kind: "StatefulSet", annotations }), STATEFUL),
    ).toHaveLength(1);
  });

  it("grow a quorum to an odd size, unless its configuration lists the members", () => {
    const members = (container = {}): string =>
      application("a", {
        kind: "StatefulSet",
        annotations: { "seatrial.dev/application": "majority" },
        spec: { replicas: 4 },
        container,
      });
    expect(apply(oddMembers, members(), STATEFUL)).toMatchObject([{ spec: { replicas: 5 } }]);
    expect(apply(oddMembers, members({ args: ["--peers=a-0,a-1,a-2,a-3"] }), STATEFUL)).toContain(
      "lists its members",
    );
  });

  it("are refused for a MongoDB arbiter, which is spread together with the other members", () => {
    const part = (name: string, replicas: number, mode: string): string => {
      const labels = { app: "mongo", part: name };
      const env = [
        { name: "MONGODB_REPLICA_SET_MODE", value: mode },
        { name: "MONGODB_REPLICA_SET_NAME", value: "rs0" },
      ];
      const template = {
        metadata: { labels },
        spec: { containers: [{ name, image: "bitnami/mongodb", env }] },
      };
      return document("apps/v1", "StatefulSet", name, {
        replicas,
        selector: { matchLabels: labels },
        template,
      });
    };
    const text = part("a", 1, "arbiter") + part("data", 2, "primary");
    expect(apply(oddMembers, text, STATEFUL)).toContain("only one arbiter");
    expect(apply(spreadAllMembers, text, STATEFUL)).toHaveProperty(
      "0.spec.template.spec.topologySpreadConstraints.0.labelSelector",
      { matchLabels: { app: "mongo" } },
    );
  });

  it("go to the autoscaler that owns the number, and to the workload if it has one too", () => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "a" };
    const autoscaler = document("autoscaling/v2", "HorizontalPodAutoscaler", "a", {
      scaleTargetRef,
      maxReplicas: 1,
    });
    const keda = document("keda.sh/v1alpha1", "ScaledObject", "s", {
      scaleTargetRef,
      triggers: [{ type: "cron" }],
    });
    expect(apply(secondReplica, application("a") + autoscaler)).toMatchObject([
      { kind: "HorizontalPodAutoscaler", spec: { minReplicas: 2, maxReplicas: 2 } },
      { kind: "Deployment", spec: { replicas: 2 } },
    ]);
    expect(apply(secondReplica, application("a", { spec: { replicas: undefined } }) + keda)).toMatchObject([
      { kind: "ScaledObject", spec: { minReplicaCount: 2 } },
    ]);
  });

  it("go to the right part of an operator's custom resource", () => {
    const cluster = (name: string): string =>
      document("postgresql.cnpg.io/v1", "Cluster", name, { instances: 1 });
    expect(apply(secondReplica, cluster("db") + cluster("db-2"), "statefulset/default/db-2")).toMatchObject([
      { metadata: { name: "db-2" }, spec: { instances: 2 } },
    ]);
    const nodeSets = ["hot", "warm"].map((name) => ({ name, count: 1 }));
    const search = document("elasticsearch.k8s.elastic.co/v1", "Elasticsearch", "logs", { nodeSets });
    expect(apply(secondReplica, search, "statefulset/default/logs-es-warm")).toMatchObject([
      { spec: { nodeSets: [{ count: 1 }, { count: 2 }] } },
    ]);
  });
});

describe("the other remedies", () => {
  const podOf = (remedy: Remedy, parts: Parts): unknown =>
    (apply(remedy, application("a", parts)) as { spec: { template: { spec: unknown } } }[])[0]?.spec.template
      .spec;

  it("keep Recreate for an exclusive volume and for a data store", () => {
    const spec = { strategy: { type: "Recreate" } };
    expect(apply(surgeFirst, application("a", { spec, pod: DATA }) + claim())).toContain(
      "attaches to one node",
    );
    expect(apply(surgeFirst, application("a", { spec, container: { image: "mysql:8" } }))).toContain(
      "data store",
    );
    expect(apply(surgeFirst, application("a", { spec }))).toMatchObject([
      { spec: { strategy: { type: "RollingUpdate" } } },
    ]);
  });

  it("tighten an existing spread constraint, and correct a selector that misses the pods", () => {
    const loose = zoneSpread("typo", { maxSkew: 3, whenUnsatisfiable: "ScheduleAnyway" });
    expect(podOf(requireSpread, { pod: { topologySpreadConstraints: [loose] } })).toMatchObject({
      topologySpreadConstraints: [zoneSpread("a", { nodeTaintsPolicy: "Honor" })],
    });
  });

  it("remove only the pin from a selector and an affinity", () => {
    const pool = { key: "pool", operator: "In", values: ["web"] };
    const affinityOf = (...matchExpressions: unknown[]): unknown => ({
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
      },
    });
    const pod = {
      nodeSelector: { [ZONE]: "a", disk: "ssd" },
      affinity: affinityOf({ ...pool, key: ZONE }, pool),
    };
    expect(podOf(unpin, { pod })).toEqual({
      containers: expect.anything(),
      nodeSelector: { disk: "ssd" },
      affinity: affinityOf(pool),
    });
    expect(podOf(unpin, { pod: { affinity: affinityOf({ ...pool, key: ZONE }) } })).toEqual({
      containers: expect.anything(),
    });
  });

  it("extend the grace period for a hook, and leave the application's own hook alone", () => {
    const parts = { container: { lifecycle: undefined }, pod: { terminationGracePeriodSeconds: 5 } };
    expect(podOf(preStopSleep(5), parts)).toMatchObject({ terminationGracePeriodSeconds: 10 });
    const lifecycle = { preStop: { exec: { command: ["quit"] } } };
    expect(apply(preStopSleep(5), application("a", { container: { lifecycle } }))).toContain(
      "hook of its own",
    );
  });

  it("probe the container that has the Service's port", () => {
    const containers = [
      { name: "logs", image: "logs" },
      { name: "web", image: "web", ports: [{ containerPort: 8080 }] },
    ];
    expect(podOf(readinessProbe, { pod: { containers } })).toMatchObject({
      containers: [containers[0], { readinessProbe: { tcpSocket: { port: 8080 } } }],
    });
  });

  it("keep other tolerations", () => {
    const tolerations = [{ key: "gpu", operator: "Exists" }];
    expect(podOf(shorterTolerations, { pod: { tolerations } })).toMatchObject({
      tolerations: [...tolerations, { tolerationSeconds: 30 }, { tolerationSeconds: 30 }],
    });
  });

  it("change an existing budget instead of adding a second one", () => {
    expect(apply(oneAtATime, application("a") + budget("a", { minAvailable: "100%" }))).toEqual([
      expect.objectContaining({ spec: { maxUnavailable: 1, selector: { matchLabels: { app: "a" } } } }),
    ]);
  });
});
