/** Workloads on Longhorn, with one node in each of the zones a, b and c. Failures begin at 5m. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { longhornSettingsIn } from "../../../src/products/longhorn/settings.ts";
import { reducedManifests } from "../../../src/scenario/init/piped.ts";
import { SIMPLIFICATIONS } from "../../../src/simplifications/lists/definitions.ts";
import { assessed } from "../../check/harness.ts";
import { cityLost, cut, lost, TOPOLOGY } from "../../cluster/applications/disasters.ts";
import { run, scenarioText } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { expectSameRun, warmUpOf } from "../../cluster/warm-up-support.ts";
import { NO_EVIDENCE } from "../../hand-made.ts";
import { app } from "../../outages/company.ts";
import { claim, defaultSetting, helmChart, longhornClass, MOUNT, setting } from "./objects.ts";

const POLICY = "node-down-pod-deletion-policy";
const BOTH = "delete-both-statefulset-and-deployment-pod";
const FAST = setting("rwx-volume-fast-failover", "true");
const ZONE = "topology.kubernetes.io/zone";
const IN_C = { ...MOUNT, nodeSelector: { [ZONE]: "c" } };
const BASE = { topology: TOPOLOGY, network: { healRetransmission: false } };

function runOn(objects: object[], spec: object) {
  const ran = run(objects, { ...BASE, ...spec });
  return {
    ...ran,
    fault: ran.result.causes?.findLast(({ facts }) => facts?.storage)?.facts?.storage?.reason,
  };
}

describe("Longhorn's settings", () => {
  const values = { defaultSettings: { nodeDownPodDeletionPolicy: BOTH } };

  it.each<[string, object[], string | undefined]>([
    ["the ConfigMap", [defaultSetting(POLICY, BOTH)], BOTH],
    [
      "a Setting, before the ConfigMap",
      [setting(POLICY, "do-nothing"), defaultSetting(POLICY, BOTH)],
      "do-nothing",
    ],
    ["a HelmChart's set", [helmChart({ set: { "defaultSettings.nodeDownPodDeletionPolicy": BOTH } })], BOTH],
    ["its values", [helmChart({ valuesContent: JSON.stringify(values) })], BOTH],
    ["a HelmRelease", [helmChart({ values }, "HelmRelease")], BOTH],
    ["no invalid value", [defaultSetting(POLICY, "delete-all")], undefined],
    [
      "no Setting of another product",
      [{ ...setting(POLICY, BOTH), apiVersion: "example.com/v1" }],
      undefined,
    ],
  ])("come from %s, also in a reduced copy", (_, manifests, policy) => {
    const reduced = reducedManifests(manifests.map((one) => generatedDocument("m.yaml", one)));
    const found = [manifests, reduced].map((one) => longhornSettingsIn(one).nodeDownPodDeletionPolicy);
    expect(found).toEqual([policy, policy]);
  });
});

describe("Longhorn's policy for deleting pods", () => {
  const outage = (kind: string, policy: string, spec: object = {}, replicas = "3") => {
    const objects = [
      longhornClass({ numberOfReplicas: replicas }),
      claim("ReadWriteOnce"),
      setting(POLICY, policy),
      ...app("db", 1, { kind, pod: MOUNT }),
    ];
    const failures = [{ kind: "power", scope: { nodeOf: `${kind.toLowerCase()}/default/db` }, at: "5m" }];
    return runOn(objects, { failures, ...spec }).outageSeconds();
  };

  it.each([
    ["StatefulSet", "delete-statefulset-pod"],
    ["Deployment", "delete-deployment-pod"],
    ["StatefulSet", BOTH],
    ["Deployment", BOTH],
  ])("moves the volume of a %s under %s", (kind, policy) => {
    // NotReady after 40 s to 55 s, 300 s of toleration, 30 s of grace, up to 30 s until a resync, and a start.
    const seconds = outage(kind, policy);
    expect(seconds).toBeGreaterThan(370);
    expect(seconds).toBeLessThan(450);
  });

  it.each([
    ["StatefulSet", "delete-deployment-pod"],
    ["Deployment", "delete-statefulset-pod"],
    ["StatefulSet", "do-nothing"],
  ])("leaves a %s stuck under %s", (kind, policy) => {
    expect(outage(kind, policy)).toBeCloseTo(900, 0);
  });

  it("yields to the scenario", () => {
    expect(
      outage("StatefulSet", BOTH, { longhorn: { nodeDownPodDeletionPolicy: "do-nothing" } }),
    ).toBeCloseTo(900, 0);
  });

  it("does not save a volume with one replica", () => {
    expect(outage("StatefulSet", BOTH, {}, "1")).toBeCloseTo(900, 0);
  });

  it("waits for the API", () => {
    const node = { kind: "power", scope: { nodeOf: "statefulset/default/db" }, at: "5m" };
    const failures = [node, lost("control", { at: "11m", for: "4m" })];
    const seconds = outage("StatefulSet", BOTH, { failures });
    expect(seconds).toBeGreaterThan(600);
    expect(seconds).toBeLessThan(750);
  });
});

describe("a ReadWriteMany volume of Longhorn, whose pod is in zone c", () => {
  const objects = (storageClass = longhornClass(), volume = claim("ReadWriteMany")) => [
    storageClass,
    volume,
    ...app("db", 1, { pod: IN_C }),
  ];
  const inB = { shareManagerNodeSelector: { [ZONE]: "b" } };

  it.each<[string, object[], object, number, number, string | undefined]>([
    [
      "waits for NotReady, a start and 90 s",
      objects(),
      { failures: [lost("a")] },
      145,
      160,
      "serverFailover",
    ],
    [
      "waits 7 s, a start and 30 s with fast failover",
      [...objects(), FAST],
      { failures: [lost("a")] },
      52,
      52,
      "fastServerFailover",
    ],
    [
      "restarts after a short power cut",
      objects(),
      { failures: [lost("a", { for: "10s" })], kubelet: { boot: "1s" } },
      115,
      115,
      "serverFailover",
    ],
    [
      "stops while the server can be beyond a cut",
      objects(),
      { failures: [cut("a", "c", { for: "1m" })] },
      60,
      60,
      "serverCutOff",
    ],
    [
      "is spared if its server is elsewhere",
      objects(),
      { failures: [lost("a")], longhorn: inB },
      0,
      0,
      undefined,
    ],
    [
      "needs a node that its class allows",
      objects(longhornClass({ shareManagerNodeSelector: `${ZONE}:a` })),
      { failures: [lost("a")] },
      900,
      900,
      "noServerNode",
    ],
    [
      "has no server as a block device",
      objects(longhornClass(), claim("ReadWriteMany", { volumeMode: "Block" })),
      { failures: [lost("a")] },
      0,
      0,
      undefined,
    ],
    [
      "has no server on a drained node",
      objects(),
      { failures: [lost("a")], actors: [{ name: "team", at: "3m", do: [{ drain: { node: "a-w-0" } }] }] },
      0,
      0,
      undefined,
    ],
  ])("%s", (_, manifests, spec, min, max, reason) => {
    const { outageSeconds, fault } = runOn(manifests, spec);
    expect(Math.round(outageSeconds())).toBeGreaterThanOrEqual(min);
    expect(Math.round(outageSeconds())).toBeLessThanOrEqual(max);
    expect(fault).toBe(reason);
  });

  it("counts in the RTO of a class with places", () => {
    const { metric } = runOn([...objects(), FAST], {
      failures: [lost("a")],
      storage: [{ class: "longhorn" }],
    });
    expect(metric("rto", "storageclass/longhorn").value).toBeCloseTo(52, 0);
  });

  it("has a server in each cluster", () => {
    const clusters = ["city", "remote"].map((site) => ({ name: `in-${site}`, centres: [site] }));
    const match = { key: ZONE, operator: "NotIn", values: ["a"] };
    const required = { nodeSelectorTerms: [{ matchExpressions: [match] }] };
    const pod = {
      ...MOUNT,
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } },
    };
    const manifests = [longhornClass(), claim("ReadWriteMany"), ...app("db", 1, { pod })];
    const spec = { clusters, controlPlane: { managed: true }, failures: [lost("a")], horizon: "9m" };
    const { model, policies } = compiledOf(scenarioText(manifests, { ...BASE, ...spec }, ["db"]));
    const { conditions = [] } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    const stalls = conditions.filter(({ cause }) => cause === "storageDown");
    expect(stalls.map(({ fromUs }) => fromUs / SECOND)).toEqual([300]);
    expect(stalls[0]?.untilUs).toBeGreaterThan(445 * SECOND);
    expect(stalls[0]?.untilUs).toBeLessThan(461 * SECOND);
  });

  it("gives the same run after a shared warm-up", () => {
    const manifests = [...objects(), setting(POLICY, BOTH)];
    const { model, policies } = compiledOf(
      scenarioText(manifests, { ...BASE, failures: [lost("a")] }, ["db"]),
    );
    for (const policy of policies) expectSameRun(model, policy, warmUpOf(model, policy));
  });
});

describe("the check of a ReadWriteMany volume of Longhorn", () => {
  it("states that it spares the NFS server", async () => {
    const { assumptions } = await assessed(
      [longhornClass(), claim("ReadWriteMany"), ...app("web", 1, { pod: MOUNT })].map((one) => ({ ...one })),
    );
    expect(assumptions.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/NFS server .* does not fail/),
    );
  });
});

describe("the replicas of Longhorn", () => {
  const objects = (replicas: string, pod: object = IN_C) => [
    longhornClass({ numberOfReplicas: replicas, replicaZoneSoftAntiAffinity: "disabled" }),
    claim("ReadWriteOnce"),
    ...app("db", 1, { kind: "StatefulSet", pod }),
  ];
  const isolation = (more: object) => [{ kind: "isolate", scope: { centre: "c" }, at: "5m", ...more }];

  it.each([
    ["3", 8],
    ["2", 120],
  ])("serve a pod in an isolated zone if one of %s is certain to be there", (replicas, seconds) => {
    const failures = [cut("a", "c", { for: "2m" }), cut("b", "c", { for: "2m" })];
    expect(Math.round(runOn(objects(replicas), { failures }).outageSeconds())).toBe(seconds);
  });

  it.each([
    [{ for: "2m" }, []],
    [{}, ["statefulset/default/db", "storageclass/longhorn"]],
  ])("put the RPO in doubt only if the isolated pod is replaced: %j", (more, doubted) => {
    const spec = { ...BASE, failures: isolation(more), longhorn: { nodeDownPodDeletionPolicy: BOTH } };
    const { model, policies } = compiledOf(scenarioText(objects("3"), spec));
    const uses = policies.flatMap((policy) =>
      SIMPLIFICATIONS.survivingVolume.reliedOn(simulate(model, policy, 0), NO_EVIDENCE),
    );
    expect(uses.map(({ of }) => of)).toEqual(doubted);
  });

  it("outlast the deletion of their Nodes during a power cut", () => {
    const actors = [{ name: "team", at: "6m", do: [{ deleteNode: { site: "city" } }] }];
    const { metric, outageSeconds } = runOn(objects("2"), { failures: [cityLost({ for: "4m" })], actors });
    expect(metric("rpo", "storageclass/longhorn").value).toBe(0);
    expect(outageSeconds()).toBeLessThan(420);
  });
});
