/** Three members, one in each zone. Whatever happens to them begins at 300 s, and 900 s of the run are left. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { manualActionFor, recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { trialFacts } from "../../hand-made.ts";
import { compiledOf } from "../scenarios.ts";
import { DB, run, runUnpaired, scenarioText, service, withVolumes, workload } from "./harness.ts";

const SERVICE = "service/default/db";
const exec = (command: string) => ({ exec: { command: command.split(" ") } });
const BOOTED = exec("rabbitmq-diagnostics -q check_running");

function manifests(image: string, readinessProbe: object, args: string[] = [], spec = {}): object[] {
  const set = workload("db", ["a", "b", "c"], { container: { image, readinessProbe, args } });
  return [...withVolumes({ ...set, spec: { ...set.spec, ...spec } }), service("db", { app: "db" })];
}

const ruled = (settings: object) => ({ applications: { rules: [{ of: DB, ...settings }] } });
const steps = (...all: [at: string, step: object][]) => ({
  actors: all.map(([at, step], index) => ({ name: `step-${index}`, at, do: [step] })),
});
const DELETE = steps(["300s", { deletePods: { of: DB } }]);
const SCALE = steps(
  ["300s", { scale: { of: DB, replicas: 0 } }],
  ["400s", { scale: { of: DB, replicas: 3 } }],
);
const ROLL = steps(["300s", { drain: { centre: "a" } }], ["400s", { uncordon: { centre: "a" } }]);
const MAJORITY = steps(
  ["300s", { deletePods: { of: "pod/default/db-1" } }],
  ["300s", { deletePods: { of: "pod/default/db-2" } }],
);
const lose = (centres: string, duration: string) => ({
  failures: [...centres].map((centre) => ({ kind: "power", scope: { centre }, at: "300s", for: duration })),
});
const BLACKOUT = {
  failures: ["a", "b", "c"].map((centre) => ({ kind: "power", scope: { centre }, at: "300s", for: "30s" })),
};

describe("Members that need their peers to be Ready", () => {
  it.each<[string, string, object, string, boolean]>([
    ["peer", "are all deleted", DELETE, "OrderedReady", true],
    ["quorum", "are all deleted", DELETE, "OrderedReady", true],
    ["alone", "are all deleted", DELETE, "OrderedReady", false],
    ["peer", "are all deleted", DELETE, "Parallel", false],
    ["quorum", "are all deleted", DELETE, "Parallel", false],
    ["peer", "stop in order", SCALE, "OrderedReady", false],
    ["quorum", "stop in order", SCALE, "OrderedReady", true],
    ["peer", "lose one node to a drain", ROLL, "OrderedReady", false],
    ["quorum", "lose one node to a drain", ROLL, "OrderedReady", false],
    ["peer", "keep their pods in a blackout", BLACKOUT, "OrderedReady", false],
    ["quorum", "keep their pods in a blackout", BLACKOUT, "OrderedReady", false],
    ["quorum", "lose one zone", lose("b", "8m"), "OrderedReady", false],
    ["quorum", "keep their pods without two zones", lose("bc", "2m"), "OrderedReady", false],
    ["quorum", "are evicted from two zones", lose("bc", "8m"), "OrderedReady", true],
    ["quorumAtStart", "are evicted from two zones", lose("bc", "8m"), "OrderedReady", false],
    ["quorumAtStart", "are all deleted", DELETE, "OrderedReady", true],
  ])("with the rule %s, which %s (%#)", (readiness, _, event, podManagementPolicy, isStuck) => {
    const objects = manifests("example", BOOTED, [], { podManagementPolicy });
    const { result } = (isStuck ? run : runUnpaired)(objects, {
      ...ruled({ profile: "rabbitmq", readiness }),
      ...event,
    });
    const lasting = result.causes?.filter(({ ongoing }) => ongoing).map(({ kind }) => kind) ?? [];
    expect(lasting).toEqual(isStuck ? ["orderedStart"] : []);
    expect(result.conditions?.some(({ untilUs }) => untilUs === null) === true).toBe(isStuck);
    const facts = trialFacts({ horizonUs: 20 * MINUTE, hasEtcd: true });
    if (isStuck)
      expect(manualActionFor(result, SERVICE, recoveryTimeOf(result, SERVICE, facts), facts)).toBe("yes");
  });

  it.each([
    [1, true],
    [600, false],
  ])("notice the loss of a majority only after %i failed probes", (failureThreshold, isStuck) => {
    const objects = manifests("example", { ...BOOTED, periodSeconds: 1, failureThreshold });
    const { result } = runUnpaired(objects, {
      ...ruled({ profile: "etcd", readiness: "quorum" }),
      ...MAJORITY,
      horizon: "7m",
    });
    expect(result.causes?.some(({ kind }) => kind === "orderedStart")).toBe(isStuck);
  });
});

describe("What a member needs to be Ready", () => {
  const readinessOf = (objects: object[], spec = {}) =>
    compiledOf(scenarioText(objects, spec)).model.applications?.[0]?.readiness;
  const get = (path: string) => ({ httpGet: { path, port: 80 } });

  it.each<[string, object, string, string | undefined]>([
    ["rabbitmq:3.13", BOOTED, "", "peer"],
    ["rabbitmq:4.1", { tcpSocket: { port: 5672 } }, "", "peer"],
    ["rabbitmq:4.1", exec("curl -f 127.0.0.1:15672/api/health/checks/local-alarms"), "", "peer"],
    ["rabbitmq:3.13", exec("rabbitmq-diagnostics ping"), "", undefined],
    ["rabbitmq:3.13", BOOTED, "RABBITMQ_FORCE_BOOT=yes", undefined],
    ["rabbitmq:3.13", BOOTED, "RABBITMQ_FORCE_BOOT=no", "peer"],
    ["rabbitmq:4.2", BOOTED, "RABBITMQ_FORCE_BOOT=yes", "quorumAtStart"],
    ["rabbitmq:4", BOOTED, "", "quorumAtStart"],
    ["rabbitmq:4-management", BOOTED, "", "quorumAtStart"],
    ["rabbitmq", BOOTED, "", "quorumAtStart"],
    ["rabbitmq:latest", BOOTED, "", "quorumAtStart"],
    ["rabbitmq:3-management", BOOTED, "", "peer"],
    ["rabbitmq:4.0", BOOTED, "RABBITMQ_FEATURE_FLAGS=khepri_db", "quorumAtStart"],
    ["etcd:3.6", exec("/opt/bitnami/scripts/etcd/healthcheck.sh"), "", "quorum"],
    ["etcd:3.6", get("/readyz"), "", "quorum"],
    ["etcd:3.6", get("/health?serializable=true"), "", undefined],
    ["cockroachdb:25", get("/health?ready=1"), "", "quorum"],
    ["cockroachdb:25", get("/health"), "", undefined],
    ["nats:2", get("/healthz"), "", "quorum"],
    ["nats:2", get("/healthz?js-server-only=true"), "", undefined],
    ["consul:1.20", exec("curl :8500/v1/status/leader | grep ."), "", "quorum"],
    ["elasticsearch:8", get("/_cluster/health"), "", "quorum"],
    ["elasticsearch:8", get("/_cluster/health?local=true"), "", undefined],
  ])("in %s with %j and '%s' is %s", (image, probe, setting, expected) => {
    const spec = ruled({ profile: image.split(":")[0] });
    expect(readinessOf(manifests(image, probe, [setting]), spec)).toBe(expected);
    expect(
      readinessOf(manifests(image, probe, [setting], { podManagementPolicy: "Parallel" }), spec),
    ).toBeUndefined();
  });

  it("is a quorum only at the start if only its startup probe needs one", () => {
    const container = { startupProbe: get("/healthz"), readinessProbe: get("/healthz?js-server-only=true") };
    const objects = withVolumes(workload("db", ["a", "b", "c"], { container }));
    expect(readinessOf(objects, ruled({ profile: "nats" }))).toBe("quorumAtStart");
  });

  it("is nothing without a volume", () => {
    const set = workload("db", ["a", "b", "c"], { container: { readinessProbe: BOOTED } });
    expect(readinessOf([set], ruled({ profile: "rabbitmq" }))).toBeUndefined();
  });

  it("is a peer in a RabbitmqCluster only if it overrides the policy", () => {
    const cluster = (spec: object) => [
      {
        apiVersion: "rabbitmq.com/v1beta1",
        kind: "RabbitmqCluster",
        metadata: { name: "mq" },
        spec: { replicas: 3, image: "rabbitmq:4.1", override: { statefulSet: { spec } } },
      },
    ];
    expect(readinessOf(cluster({}))).toBeUndefined();
    expect(readinessOf(cluster({ podManagementPolicy: "OrderedReady" }))).toBe("peer");
  });
});
