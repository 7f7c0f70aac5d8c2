import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { CauseFacts, PlacementCause } from "../../../src/base/metrics/cause-facts.ts";
import type { CauseRow } from "../../../src/base/metrics/causes.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { withFacts } from "../../../src/cluster/results/cause-facts.ts";
import { type ConstrainedPod, Placements } from "../../../src/cluster/results/placement.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import {
  LABEL_HOSTNAME as HOST,
  type TopologyNode,
  LABEL_ZONE as ZONE,
} from "../../../src/topology/topology.ts";
import {
  causeRow,
  modelWith,
  type Partly,
  PENDING,
  partly,
  podRecord,
  SERVICE,
  seconds,
  TOPOLOGY,
  WEB,
} from "../../hand-made.ts";
import { objectOf, objectsOf } from "../../kube/helpers.ts";
import { withPatch } from "../../scenario/inventory/support.ts";

const CONTAINERS = [
  { name: "c", image: "i", resources: { requests: { cpu: "2" }, limits: { "example.com/unknown": "1" } } },
];

function manifest(kind: string, name: string, fields: object, apiVersion = "v1"): object {
  return { apiVersion, kind, metadata: { name, namespace: "shop", labels: { app: name } }, ...fields };
}

function deployment(name: string, replicas: number, spec: object = {}): object {
  const template = { metadata: { labels: { app: name } }, spec: { containers: CONTAINERS, ...spec } };
  return manifest(
    "Deployment",
    name,
    { spec: { replicas, selector: { matchLabels: { app: name } }, template } },
    "apps/v1",
  );
}

function webPod(spec: object = {}): ConstrainedPod {
  return {
    namespace: "shop",
    ...objectOf("Deployment", JSON.stringify(deployment("web", 2, spec))).template,
  };
}

const parsed = (objects: readonly object[]) => objects.flatMap((one) => objectsOf(JSON.stringify(one)));
const inCentreA = ({ centre }: TopologyNode): boolean => centre === 0;
const term = (topologyKey: string, app = "web") => ({ topologyKey, labelSelector: { matchLabels: { app } } });
const required = (...terms: object[]) => ({ requiredDuringSchedulingIgnoredDuringExecution: terms });
const preferred = (podAffinityTerm: object) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm }],
});
const spread = (key: string, fields: object = {}) => ({
  topologySpreadConstraints: [{ ...term(key), maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...fields }],
});
const onlyIn = (key: string, ...values: string[]) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values }] }],
});
const MOUNT = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const claim = (fields: object = {}) =>
  manifest("PersistentVolumeClaim", "data", {
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...fields },
  });

describe("why all pods of a workload were in centre a", () => {
  const SPREAD = { kind: "notKeptApart", rule: "topologySpreadConstraints" } as const;
  const NO_RULE = { kind: "noRule", domain: "zone" } as const;
  const TOGETHER = { kind: "drawnTogether" } as const;
  const attracted = (key: string, app: string) => ({ affinity: { podAffinity: required(term(key, app)) } });

  it.each<[string, object, PlacementCause]>([
    ["no rule", {}, NO_RULE],
    [
      "a selector that allows another centre",
      { nodeSelector: { "topology.kubernetes.io/region": "metro" } },
      NO_RULE,
    ],
    [
      "a nodeName",
      { nodeName: "a-web-1" },
      { kind: "pinned", rules: ["nodeName"], node: "a-web-1", isByLocation: true },
    ],
    [
      "a nodeSelector",
      { nodeSelector: { [ZONE]: "a" } },
      { kind: "pinned", rules: ["nodeSelector"], isByLocation: true },
    ],
    [
      "a selector of another label",
      { nodeSelector: { disk: "ssd" } },
      { kind: "pinned", rules: ["nodeSelector"] },
    ],
    [
      "the fewest rules that close one other node",
      {
        nodeSelector: { [ZONE]: "a" },
        affinity: {
          nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: onlyIn(ZONE, "a", "c") },
        },
      },
      { kind: "pinned", rules: ["nodeSelector"], isByLocation: true },
    ],
    ["a strict spread", spread(ZONE), { ...SPREAD, state: "strict" }],
    ["a spread with a larger skew", spread(ZONE, { maxSkew: 2 }), SPREAD],
    ["a preferred spread", spread(ZONE, { whenUnsatisfiable: "ScheduleAnyway" }), SPREAD],
    ["a spread of other pods", spread(ZONE, term(ZONE, "other")), { ...SPREAD, state: "selectsOthers" }],
    ["a spread over nodes", spread(HOST), { ...SPREAD, topologyKey: HOST }],
    [
      "a preferred anti-affinity",
      { affinity: { podAntiAffinity: preferred(term(ZONE)) } },
      { kind: "notKeptApart", rule: "podAntiAffinity" },
    ],
    [
      "an anti-affinity to other pods",
      { affinity: { podAntiAffinity: required(term(ZONE, "other")) } },
      NO_RULE,
    ],
    ["an affinity to its own pods", attracted(ZONE, "web"), TOGETHER],
    ["an affinity within a domain that survives", attracted("topology.kubernetes.io/region", "web"), NO_RULE],
    ["an affinity to a single replica", attracted(ZONE, "single"), TOGETHER],
    ["an affinity to a bare pod", attracted(ZONE, "bare"), TOGETHER],
    ["an affinity to pods that are pinned", attracted(ZONE, "pinned"), TOGETHER],
    ["an affinity to pods that can run anywhere", attracted(ZONE, "free"), NO_RULE],
    ["an affinity to no pod", attracted(ZONE, "absent"), NO_RULE],
    [
      "a preference that outweighs a spread",
      { ...spread(ZONE), affinity: { podAffinity: preferred(term(ZONE)) } },
      TOGETHER,
    ],
  ])("is found for %s", (_, spec, expected) => {
    const objects = parsed([
      deployment("single", 1),
      deployment("free", 2),
      deployment("pinned", 2, { nodeSelector: { [ZONE]: "a" } }),
      manifest("Pod", "bare", { spec: { containers: CONTAINERS } }),
    ]);
    expect(new Placements(modelWith({ objects })).explain(webPod(spec), inCentreA)).toEqual(expected);
  });

  it.each([
    [[0, 1], { needsRegions: true }],
    [[0, 2], {}],
  ])("is a spread that lacks the regions only if the centres %j are one region", (centres, expected) => {
    const cause = new Placements(modelWith({})).explain(webPod(spread(ZONE)), ({ centre }) =>
      centres.includes(centre),
    );
    expect(cause).toEqual({ ...SPREAD, topologyKey: ZONE, ...expected });
  });

  const tainted = (key: string) => ({ taints: [{ key, value: "", effect: "NoSchedule" }] }) as const;
  const small = { allocatable: { cpu: 1_999_000_000n } };

  it.each<[string, Partial<TopologyNode>, Partial<TopologyNode>, PlacementCause]>([
    ["too small", small, small, { kind: "pinned", rules: ["resources.requests"] }],
    ["just large enough", small, { allocatable: { cpu: 2_000_000_000n } }, NO_RULE],
    ["tainted or too small", tainted("gpu"), small, { kind: "pinned", rules: ["resources.requests"] }],
    [
      "tainted, and some too small as well",
      tainted("gpu"),
      { ...small, ...tainted("gpu") },
      { kind: "pinned", rules: ["tolerations"] },
    ],
    [
      "for the control plane or an upgrade",
      tainted("node-role.kubernetes.io/control-plane"),
      { replaces: 0 },
      { kind: "nowhereElse" },
    ],
  ])("is found if the other nodes are %s", (_, inB, inC, expected) => {
    const nodes = TOPOLOGY.nodes.map((node) => ({ ...node, ...[{}, inB, inC][node.centre] }));
    expect(
      new Placements(modelWith({ topology: { ...TOPOLOGY, nodes } })).explain(webPod(), inCentreA),
    ).toEqual(expected);
  });

  const storageClass = (fields: object) =>
    manifest("StorageClass", "fast", { provisioner: "disk", ...fields }, "storage.k8s.io/v1");
  const zones = (...values: string[]) => ({
    allowedTopologies: values.map((zone) => ({ matchLabelExpressions: [{ key: ZONE, values: [zone] }] })),
  });
  const volume = (zone: string, storageClassName = "") =>
    manifest("PersistentVolume", `in-${zone}`, {
      spec: {
        capacity: { storage: "1Gi" },
        nfs: { server: "s", path: "/" },
        accessModes: ["ReadWriteOnce"],
        storageClassName,
        nodeAffinity: { required: onlyIn(ZONE, zone) },
      },
    });
  const fast = claim({ storageClassName: "fast" });

  it.each([
    ["a class for one zone", [fast, storageClass(zones("a"))], "pinned"],
    ["a class for two zones", [fast, storageClass(zones("a", "b"))], "noRule"],
    ["a class for any zone", [fast, storageClass({}), volume("a", "fast")], "noRule"],
    ["a class that is not the default", [claim(), storageClass(zones("a"))], "noRule"],
    [
      "a class without a provisioner",
      [fast, storageClass({ provisioner: "kubernetes.io/no-provisioner" }), volume("a", "fast"), volume("b")],
      "pinned",
    ],
    ["two volumes without a class", [claim({ storageClassName: "" }), volume("a"), volume("b")], "noRule"],
    [
      "a named volume",
      [claim({ storageClassName: "", volumeName: "in-a" }), volume("a"), volume("b")],
      "pinned",
    ],
    ["no volume", [claim({ storageClassName: "" })], "noRule"],
  ])("is found for a claim with %s", (_, objects, kind) => {
    expect(
      new Placements(modelWith({ objects: parsed(objects) })).explain(webPod(MOUNT), inCentreA).kind,
    ).toBe(kind);
  });

  it.each([
    [["ReadWriteOnce"], [MOUNT, MOUNT], { kind: "sharedClaim", claim: "persistentvolumeclaim/shop/data" }],
    [["ReadWriteOnce", "ReadWriteMany"], [MOUNT, MOUNT], undefined],
    [["ReadWriteOnce"], [MOUNT, MOUNT, {}], undefined],
    [["ReadWriteOnce"], [MOUNT], undefined],
  ])("is a claim with %j only if all of several pods mount it: case %#", (accessModes, specs, expected) => {
    expect(
      new Placements(modelWith({ objects: parsed([claim({ accessModes })]) })).sharedClaim(
        specs.map(webPod),
        inCentreA,
      ),
    ).toEqual(expected);
  });

  const onOneNode = ({ id }: TopologyNode): boolean => id === 0;
  it.each([
    [{ provisioner: "ebs.csi.aws.com" }, inCentreA, "zone"],
    [{ provisioner: "ebs.csi.aws.com" }, onOneNode, undefined],
    [{ provisioner: "rancher.io/local-path" }, onOneNode, "node"],
    [{ provisioner: "rancher.io/local-path" }, inCentreA, "node"],
    [{ provisioner: "disk.csi.azure.com", parameters: { skuName: "Premium_ZRS" } }, inCentreA, undefined],
    [{ provisioner: "efs.csi.aws.com" }, inCentreA, undefined],
  ])(
    "is a ReadWriteMany claim if the class %j ties it to what failed: case %#",
    (fields, hasFailed, domain) => {
      const objects = parsed([
        claim({ accessModes: ["ReadWriteMany"], storageClassName: "fast" }),
        storageClass(fields),
      ]);
      expect(
        new Placements(modelWith({ objects })).sharedClaim([webPod(MOUNT), webPod(MOUNT)], hasFailed),
      ).toEqual(
        domain && {
          kind: "sharedDisk",
          claim: "persistentvolumeclaim/shop/data",
          storageClass: "fast",
          domain,
        },
      );
    },
  );
});

describe("why a quorum was lost", () => {
  it.each<[number, number, number[], number[], PlacementCause]>([
    [2, 2, [0], [], { kind: "tooFewMembers", members: 2, quorum: 2 }],
    [3, 2, [0, 1], [], { kind: "noRule", domain: "zone" }],
    [3, 2, [0, 1], [4], { kind: "tooFewMembers", members: 3, quorum: 2, over: { domain: "zone", count: 2 } }],
    [
      3,
      2,
      [0],
      [2, 3, 4],
      { kind: "tooFewMembers", members: 3, quorum: 2, over: { domain: "node", count: 2 } },
    ],
    [3, 2, [0], [], { kind: "noRule", domain: "node" }],
    [4, 3, [0, 1, 4], [], { kind: "noRule", domain: "zone" }],
    [3, 2, [0, 1], [2, 3, 4], { kind: "nowhereElse" }],
  ])(
    "of %d members that need %d, if the nodes %j fail and %j are down already",
    (members, quorum, failed, downNodes, expected) => {
      const placements = new Placements(modelWith({ downNodes }));
      expect(
        placements.explainQuorum(webPod(), ({ id }) => failed.includes(id), {
          workloads: [WEB],
          members,
          quorum,
        }),
      ).toEqual(expected);
    },
  );
});

describe("the facts of a cause", () => {
  function factsOf(
    row: CauseRow,
    fields: Partly<Model> = {},
    pods: Partly<PodRecord>[] = [{}],
  ): CauseFacts | undefined {
    const store = partly<ClusterStore>({
      pods: pods.map((pod, id) => podRecord(id, { template: webPod(), ...pod })),
    });
    return present(withFacts([row], modelWith(fields), store, () => new Set([0, 1]))[0], "a row").facts;
  }
  const onePod = manifest("Service", "web", {
    spec: { selector: { "statefulset.kubernetes.io/pod-name": "web-0" }, ports: [{ port: 80 }] },
  });
  const entryPoints = [
    { name: "pair", hosts: [{}, {}] },
    { name: "single", hosts: [{}] },
  ];
  const crash = causeRow("crash", 100, 200);

  it.each<[CauseRow, Partly<Model>, CauseFacts | undefined]>([
    [crash, { objects: parsed([deployment("web", 1), onePod]) }, undefined],
    [
      crash,
      { objects: parsed([deployment("web", 2), onePod]) },
      { isReplicated: true, onePodService: SERVICE },
    ],
    [
      crash,
      { objects: parsed([withPatch(deployment("web", 1), { spec: { strategy: { type: "Recreate" } } })]) },
      { runsAlone: true },
    ],
    [causeRow("noPods", 1, 200), { objects: parsed([onePod]) }, { onePodService: SERVICE }],
    [causeRow("noPods", 0, 200), { objects: parsed([onePod]) }, undefined],
    [
      crash,
      { unreplicatedStores: [WEB], controlPlane: { isManaged: true, apiServers: { clients: "all" } } },
      { holdsData: true, isControlPlaneManaged: true },
    ],
    [{ ...crash, object: "entryPoint/pair" }, { network: { entryPoints } }, { hasSeveralHosts: true }],
    [{ ...crash, object: "entryPoint/single" }, { network: { entryPoints } }, undefined],
  ])("describe its object in case %#", (row, fields, expected) => {
    expect(factsOf(row, fields)).toEqual(expected);
  });

  it.each<[Partly<PodRecord>, boolean]>([
    [{ boundUs: seconds(100), endedUs: seconds(100) }, true],
    [{ boundUs: seconds(101) }, false],
    [{ endedUs: seconds(99) }, false],
    [{ node: 2 }, false],
    [PENDING, false],
  ])("explain the placement if a pod with %j was on a failed node at the time: %s", (pod, isExplained) => {
    const facts = factsOf(causeRow("allReplicasLost", 100, 200, { failure: "outage" }), {}, [pod]);
    expect(facts).toEqual(isExplained ? { placement: { kind: "noRule", domain: "zone" } } : undefined);
  });

  it("explain it for a quorum only if too few members are left, and for an operator only if no replica is", () => {
    const operator = "deployment/shop/operator";
    const applications = [
      {
        name: WEB,
        serves: "majority",
        members: [{ workload: WEB, role: "member", replicas: 3 }],
        replication: { confirmations: "majority" },
        operators: [operator],
        services: [],
      },
    ] as const;
    const factsWith = (workload: string, nodes: number[], facts: CauseFacts = {}) =>
      factsOf(
        causeRow("noQuorum", 100, 200, { failure: "outage", facts }),
        { applications },
        nodes.map((node) => ({ node, workload })),
      );
    expect(factsWith(WEB, [0, 1, 2])?.placement?.kind).toBe("noRule");
    expect(factsWith(WEB, [0, 2, 4])).toEqual({});
    expect(factsWith(operator, [0, 1], { outage: "noOperator" })?.operator).toMatchObject({
      of: operator,
      replicas: 2,
    });
    expect(factsWith(operator, [0, 2], { outage: "noOperator" })?.operator).toBeUndefined();
  });
});
