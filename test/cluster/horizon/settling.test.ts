import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { formatDuration, MINUTE } from "../../../src/base/units/time.ts";
import { settlingUs } from "../../../src/cluster/horizon/settling.ts";
import { outcomesOf } from "../../outages/trial-support.ts";
import { IN_CENTRE_A, ONE_PER_CENTRE, type Setup, scenarioOf } from "../../outages/yearly-support.ts";
import { inZone, OBJECTS, specOf } from "../applications/disasters.ts";
import { DB, scenarioText } from "../applications/harness.ts";
import { compiledOf } from "../scenarios.ts";

const NODE_LOST = { name: "lost", kind: "power", scope: { nodeOf: "deployment/default/app" }, at: "3m" };
const centreLost = (centre: string) => ({ name: "lost", kind: "power", scope: { centre }, at: "3m" });

function tolerating(tolerationSeconds?: number): object {
  const key = "node.kubernetes.io/unreachable";
  return { tolerations: [{ key, operator: "Exists", effect: "NoExecute", tolerationSeconds }] };
}

/** Without a horizon, the run lasts until it has settled. */
function outcomeOf(setup: Setup, failure: object, horizon?: string) {
  const { model } = scenarioOf(setup, [failure]);
  const settled = formatDuration(3 * MINUTE + settlingUs(model, model.failures[0]));
  return present(outcomesOf(scenarioOf(setup, [failure], { horizon: horizon ?? settled }))[0], "an outcome");
}

describe("the time to settle", () => {
  it("is 15 minutes with the default timers, also for pods that are never evicted", () => {
    expect(settlingUs(scenarioOf({}, []).model)).toBe(15 * MINUTE);
    expect(settlingUs(scenarioOf({ pod: tolerating() }, []).model)).toBe(15 * MINUTE);
  });

  it("includes a shutdown that takes longer than an eviction, as far as its grace period allows", () => {
    const minutesWith = (terminationGracePeriodSeconds: number): number => {
      const lifecycle = { preStop: { sleep: { seconds: terminationGracePeriodSeconds } } };
      const containers = [{ name: "app", image: "app:1", lifecycle }];
      return (
        settlingUs(scenarioOf({ pod: { containers, terminationGracePeriodSeconds } }, []).model) / MINUTE
      );
    };
    expect(minutesWith(60)).toBe(15);
    expect(minutesWith(1800)).toBeGreaterThan(30);
  });

  const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 1200 };
  const slowStart = { containers: [{ name: "app", image: "app:1", readinessProbe }] };
  it.each<[string, Setup, object, number]>([
    ["a long toleration", { pod: tolerating(1800) }, NODE_LOST, 30],
    ["a slow start", { pod: slowStart, spec: { horizon: "30m" } }, { ...NODE_LOST, at: "25m" }, 25],
    [
      "a long grace period",
      { spec: { controlPlane: { managed: true, controllerManager: { nodeMonitorGracePeriod: "20m" } } } },
      NODE_LOST,
      25,
    ],
    [
      "a late runbook",
      {
        kind: "StatefulSet",
        spec: {
          actors: [
            {
              name: "on-call",
              when: { nodeNotReadyFor: "1m" },
              after: "40m",
              do: [{ deleteNode: "observed" }],
            },
          ],
        },
      },
      { ...NODE_LOST, scope: { nodeOf: "statefulset/default/app" } },
      41,
    ],
  ])("covers %s", (_, setup, failure, minutes) => {
    const { model } = scenarioOf(setup, [failure]);
    const occurrence = present(model.failures[0], "a failure").occurrence;
    const atUs = occurrence.kind === "at" ? (occurrence.timesUs[0] ?? 0) : 0;
    const { rto } = outcomeOf(setup, failure, formatDuration(atUs + settlingUs(model, model.failures[0])));
    expect(rto?.course).toBe("recovers");
    expect(rto?.value).toBeGreaterThan(60 * minutes);
    const early = outcomeOf(setup, failure, formatDuration(atUs + 16 * MINUTE));
    expect(early).toMatchObject({ course: "unknown", rto: { course: "unknown", censored: true } });
  });
});

describe("the time to settle after damaged data", () => {
  const backup = { every: "24h", in: "c", restore: "3h", pointInTime: { archiveEvery: "5m", replay: "40m" } };
  const failures = [{ kind: "dataDamage", scope: { data: DB }, at: "5m", unnoticedFor: "10d" }];
  const when = { serviceDown: { service: "default/db", for: "5m" } };

  it.each([{ when, after: "25m" }, { at: "30m" }])(
    "has the decision of %j, the restore, the replay and the copy to a replica",
    (trigger) => {
      const actors = [{ name: "dba", ...trigger, do: [inZone("restoreData", "a")] }];
      const more = { actors, horizon: "1h" };
      const spec = specOf({ rule: { serves: "primary" }, data: { backup }, failures, more });
      const { model } = compiledOf(scenarioText(OBJECTS, spec, ["db"]));
      const beyondMinutes = settlingUs(model, model.failures[0]) / MINUTE - (30 + 180 + 40 + 180);
      expect(beyondMinutes).toBeGreaterThan(0);
      expect(beyondMinutes).toBeLessThanOrEqual(15);
    },
  );
});

describe("the outcome of a failure", () => {
  it("waits for the repair if the new pod is still Pending when the cluster has settled", () => {
    expect(outcomeOf({ pod: IN_CENTRE_A }, centreLost("a"))).toMatchObject({
      course: "untilRepair",
      failing: 1,
      manualAction: "yes",
      capacity: { course: "untilRepair", missingPods: 1, pendingPods: 1 },
    });
  });

  it("is unknown if the run ends before that", () => {
    expect(outcomeOf({ pod: IN_CENTRE_A }, centreLost("a"), "5m")).toMatchObject({
      course: "unknown",
      manualAction: "unknown",
      settlingHorizon: 18 * 60,
      capacity: { course: "unknown", missingPods: 1, pendingPods: 0 },
    });
  });

  it("has the fraction of failing requests, and the capacity that a recovered Service lacks", () => {
    const outcome = outcomeOf({ replicas: 3, pod: ONE_PER_CENTRE }, centreLost("a"));
    expect(outcome).toMatchObject({
      course: "recovers",
      capacity: { course: "untilRepair", pendingPods: 1 },
    });
    expect(outcome.failing).toBeCloseTo(1 / 3, 2);
  });

  it("has the quorum of an application, also without traffic", () => {
    const rules = [{ of: "statefulset/default/app", serves: "majority" }];
    const setup = (pod: object): Setup => ({
      kind: "StatefulSet",
      replicas: 3,
      pod,
      spec: { applications: { rules }, workload: { manifests: ["app.yaml"] } },
    });
    expect(outcomeOf(setup(IN_CENTRE_A), centreLost("a"))).toMatchObject({
      course: "untilRepair",
      quorums: [
        { of: "statefulset/default/app", lostFor: { course: "untilRepair" }, cause: "tooFewMembers" },
      ],
    });
    expect(outcomeOf(setup(ONE_PER_CENTRE), centreLost("a")).course).toBe("recovers");
  });

  it("counts a provider's repair of a node as automatic", () => {
    const setup: Setup = { kind: "StatefulSet", spec: { provider: "gke" } };
    const failure = { ...NODE_LOST, scope: { nodeOf: "statefulset/default/app" } };
    expect(outcomeOf(setup, failure)).toMatchObject({ course: "recovers", manualAction: "no" });
    expect(outcomeOf(setup, failure, "10m").course).toBe("unknown");
  });
});
