import { describe, expect, it } from "vitest";
import type { FailureTarget } from "../../src/base/failures/targets.ts";
import { getsHelp, settlingUs } from "../../src/cluster/horizon/settling.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { Node } from "../../src/kube/api/nodes.ts";
import {
  chooseMachines,
  type NodeOrRack,
  type NodesBeforeFailure,
  nodeKinds,
} from "../../src/outages/equivalent-machines.ts";
import { standardFailures } from "../../src/outages/standard-failures.ts";
import { lossesOf } from "../../src/outages/survivals.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import {
  CONTROL_PLANE,
  constant,
  DB,
  failureModel,
  modelWith,
  type Partly,
  partly,
  seconds,
  TOPOLOGY,
} from "../hand-made.ts";

/** Each word is a node and names its workload. `-` is idle, `x` does not exist, and `db` has an identity. */
function stateOf(text: string): NodesBeforeFailure {
  return text
    .split(" ")
    .map((word) =>
      word === "x"
        ? undefined
        : { signature: word, workloads: word === "-" ? [] : word.split("+"), hasIdentity: word === "db" },
    );
}

/** Returns a topology with so many equal nodes in the first rack of centre a. */
function withNodes(count: number, racks = 1): Partly<Model> {
  const nodes = Array.from({ length: count }, (_, id) => ({
    ...TOPOLOGY.nodes[0],
    id,
    name: `n${id}`,
    rack: id % racks,
  }));
  return { topology: { ...TOPOLOGY, nodes } };
}

describe("the choice among equivalent nodes", () => {
  it.each([
    ["merges those that run the same pods", ["web - web -"], ["1 for 2: undefined", "0 for 2: web"]],
    [
      "keeps all unless that halves them",
      ["web - web"],
      ["0 for 1: web", "1 for 1: undefined", "2 for 1: web"],
    ],
    [
      "never merges nodes with an identity, and lists them first",
      ["- - db - db -"],
      ["2 for 1: db", "4 for 1: db", "0 for 4: undefined"],
    ],
    [
      "follows a workload from run to run",
      ["db - - -", "- - db -"],
      ["0,2 for 1: db", "1,0 for 3: undefined"],
    ],
    [
      "lists apart the nodes that differ between runs",
      ["a a a a+b", "a a a a+c"],
      ["0,0 for 3: a", "3,3 for 1: a"],
    ],
    ["leaves out nodes that exist in no run", ["x a x", "x a a"], ["1,1 for 1: a", "2,2 for 1: "]],
  ])("%s", (_, runs, expected) => {
    const states = runs.map(stateOf);
    const machines = Array.from(
      states[0] ?? [],
      (_, node): NodeOrRack => ({ target: { kind: "node", node }, name: `${node}`, nodes: [node] }),
    );
    const choices = chooseMachines(machines, states);
    expect(
      choices.map((one) => `${one.machines.map(({ name }) => name)} for ${one.standsFor}: ${one.workloads}`),
    ).toEqual(expected);
  });

  it.each<[string, Partly<Model>, number]>([
    ["their centre, but not their rack", {}, 3],
    ["a control plane process", { controlPlane: { hosts: [{ node: 0 }] } }, 4],
    ["an entry point", { network: { entryPoints: [{ hosts: [{ node: 2 }] }] } }, 4],
    [
      "a manual action",
      {
        actors: [
          {
            steps: [
              { kind: "wait" },
              { nodes: "observed" },
              { nodes: [{ kind: "node", node: 0 }, { kind: "rack" }] },
            ],
          },
        ],
      },
      4,
    ],
  ])("tells nodes apart by %s", (_, fields, kinds) => {
    expect(new Set(nodeKinds(modelWith(fields))).size).toBe(kinds);
  });
});

describe("the standard failures", () => {
  const namesOf = (model: Model, runs: string[], ratesOf = (_: FailureTarget) => false) =>
    standardFailures(model, runs.map(stateOf), (target) =>
      ratesOf(target) ? [{ timeToFailureUs: constant(1), repairUs: constant(1) }] : [],
    ).map(({ name, isRedundant }) => (isRedundant ? `(${name})` : name));

  it("cover each site, centre and link, and each rack that has more than one node", () => {
    expect(namesOf(modelWith(), ["a b c d e"]).join(", ")).toBe(
      "site metro lost, (site far lost), centre a lost, centre b lost, centre c lost, centre a isolated, centre b isolated, centre c isolated, " +
        "link a-b down, link a-c down, link b-c down, rack b-r1 lost, node a-web-0 lost, node a-web-1 lost, node b-web-0 lost, node b-web-1 lost, node c-web-0 lost",
    );
    expect(standardFailures(modelWith(), [], () => []).at(-1)?.targets).toEqual([
      { kind: "link", from: 1, to: 2 },
      { kind: "link", from: 2, to: 1 },
    ]);
  });

  it("keep apart a rack or a node that has rates of its own", () => {
    const hasRates = (target: FailureTarget) =>
      (target.kind === "rack" && target.rack === 3) || (target.kind === "node" && target.node === 0);
    expect(namesOf(modelWith(), ["- - - - -"], hasRates).slice(11).join(", ")).toBe(
      "rack b-r1 lost, rack c-r1 lost, node a-web-0 lost, node a-web-1 lost, idle b node lost (2), node c-web-0 lost",
    );
  });

  it("name a node that stands for others after at most two of its workloads", () => {
    const names = namesOf(modelWith(withNodes(6)), [
      "p+q+r p+q+r p+q+r p+q+r db s",
      "db p+q+r p+q+r p+q+r p+q+r t",
    ]);
    expect(names.slice(-3)).toEqual(["a node of db lost", "a node of p+q lost (4)", "node n5 lost"]);
  });

  it("are listed for a plan from the largest to the smallest", () => {
    const nodes = TOPOLOGY.nodes
      .slice(2)
      .map(({ name, labels }) =>
        partly<Node>({ metadata: { name, labels: name === "c-web-0" ? {} : labels } }),
      );
    expect(
      lossesOf(nodes, ["anyNode", "anySite", "anyRack"]).map((loss) => `${loss.name}: ${loss.nodes.length}`),
    ).toEqual(["site metro: 2", "rack b-r1: 2", "node b-web-0: 1", "node b-web-1: 1", "node c-web-0: 1"]);
  });

  it.each<[Parameters<typeof failureModel>, string[]]>([
    [["power", [{ kind: "node", node: 2 }]], [DB]],
    [["power", [{ kind: "rack", rack: 2 }]], [DB]],
    [["power", [{ kind: "rack", rack: 1 }]], []],
    [["power", [{ kind: "centre", centre: 1 }]], []],
    [["isolate", [{ kind: "node", node: 2 }]], []],
  ])("%j leave the data in centre b untested: %j", (failure, untestedStores) => {
    const model = modelWith({
      failures: [failureModel(...failure)],
      data: [{ of: DB, source: { centre: 1, copies: [] } }, { of: "etcd" }],
    });
    expect(trialFactsOf({ model, evidence: {} })).toMatchObject({
      hasEtcd: true,
      hasArrivals: false,
      failures: [{ untestedStores }],
    });
  });
});

describe("the time to settle", () => {
  const minutes = (count: number): number => seconds(60 * count);
  const lasting = (count: number) => constant(minutes(count));
  const CENTRE: FailureTarget = { kind: "centre", centre: 0 };
  const NODE: FailureTarget = { kind: "node", node: 0 };

  /** Recovery must hold for 20m, so that no result is cut off at the minimum of 15m. The reaction takes 1m. */
  function addedMinutes(fields: Partly<Model>, targets: FailureTarget[] | undefined = [CENTRE]): number {
    const model = modelWith({ metrics: { recoveryHoldUs: minutes(20) }, ...fields });
    return settlingUs(model, targets.length === 0 ? undefined : { targets }) / minutes(1) - 21;
  }

  function workload(spec: object, fields: object = {}, tolerationSeconds = 0): Partly<Model> {
    const tolerations = [{ key: "", operator: "Exists", effect: "", tolerationSeconds }] as const;
    const template = { spec: { tolerations, containers: [], ...spec } };
    return {
      objects: [
        {
          kind: "StatefulSet",
          metadata: { namespace: "shop", name: "db" },
          replicas: 3,
          template,
          ...fields,
        },
      ],
    };
  }

  const check = { failures: 2, everyUs: minutes(2), timeoutUs: minutes(1) };
  const start = {
    imagePullUs: lasting(1),
    initContainerUs: lasting(2),
    containerUs: lasting(4),
    sandboxUs: lasting(8),
    readinessUs: lasting(16),
  };
  const probe = { initialDelaySeconds: 120, periodSeconds: 60 };
  const calls = (probes: ("readiness" | "liveness")[], from = DB) => ({
    ...workload({}),
    discovery: { calls: [{ from, probes }] },
  });

  // The grace period of 40s and the tainting of two nodes in 20s take 1m.
  it.each<[string, Partly<Model>, number]>([
    ["the detection", {}, 1],
    ["a toleration", workload({}, {}, 121), 1 + 3],
    ["no toleration of more than a day", workload({}, {}, 86_401), 1],
    ["the detachment of a volume", workload({ volumes: [{}, { claimName: "data" }] }), 1 + 6],
    [
      "each step of a start",
      { ...workload({ initContainers: [{}, {}] }), kubelet: { start } },
      1 + 1 + 2 * 2 + 4 + 8 + 16,
    ],
    ["probes", workload({ containers: [{ startupProbe: probe, readinessProbe: probe }] }), 1 + 6],
    [
      "the ordered start of a StatefulSet",
      workload({ containers: [{ startupProbe: probe }] }, { podManagementPolicy: "OrderedReady" }),
      1 + 9,
    ],
    ["the back-off after a liveness probe that calls a Service", calls(["readiness", "liveness"]), 1 + 5],
    ["no back-off after a readiness probe", calls(["readiness"]), 1],
    ["no back-off for another workload's probe", calls(["liveness"], "other"), 1],
    ["a new node", { autoscaling: { nodes: { autoscaler: {}, provisioningUs: lasting(2) } } }, 1 + 15 + 2],
    [
      "a failover",
      {
        applications: [
          {
            detectionUs: lasting(1),
            promotionUs: lasting(2),
            removal: { afterElectionUs: lasting(4) },
            replication: { timeoutUs: minutes(8), replacementUs: minutes(3) },
          },
        ],
      },
      1 + 15,
    ],
    [
      "the runbooks that the failure can trigger",
      {
        actors: (["nodeNotReady", "podPending", "at", "rolloutFailed"] as const).map((kind) => ({
          trigger: { kind, forUs: minutes(1) },
          afterUs: lasting(2),
          steps: [{ kind: "wait", forUs: minutes(4) }, { kind: "drain" }],
        })),
      },
      1 + 2 * 7,
    ],
    ["dead connections instead, if they take longer", { traffic: [{ deadConnectionUs: minutes(9) }, {}] }, 9],
    ["the failover of clients instead", { network: { entryFailoverUs: lasting(7) } }, 7],
    [
      "each entry point instead",
      {
        network: {
          entryPoints: [
            { kind: "dns", check, ttlUs: minutes(1) },
            { kind: "bgp", check, holdUs: minutes(2) },
            { check },
            {},
          ],
        },
      },
      7 + 8 + 6,
    ],
    [
      "a cloud load balancer instead",
      {
        network: {
          entryPoints: [
            {
              kind: "cloudLoadBalancer",
              services: { web: { check, registrationUs: minutes(1), dnsTtlUs: minutes(2) } },
            },
          ],
        },
      },
      9,
    ],
  ])("includes %s", (_, fields, expected) => {
    expect(addedMinutes(fields)).toBe(expected);
  });

  it.each<[string, Partly<Model>, FailureTarget[], number]>([
    ["a whole zone at the normal rate", withNodes(56), [CENTRE], 10],
    ["half of a large zone at the normal rate", withNodes(64, 2), [{ kind: "rack", rack: 0 }], 6],
    [
      "most of a large zone at the secondary rate",
      withNodes(51),
      Array.from({ length: 29 }, (_, node) => ({ kind: "node", node })),
      49,
    ],
    [
      "most of a small zone at the normal rate",
      withNodes(50),
      Array.from({ length: 32 }, (_, node) => ({ kind: "node", node })),
      6,
    ],
    ["the largest zone if any failure can come", withNodes(56, 2), [], 10],
  ])("includes the tainting of %s", (_, fields, targets, expected) => {
    expect(addedMinutes(fields, targets)).toBe(expected);
  });

  it("includes a provider's repair and the boot, but only for single nodes", () => {
    const gke: Partly<Model> = { provider: "gke", kubelet: { bootUs: constant(seconds(150)) } };
    const cases: FailureTarget[][] = [[NODE], [{ kind: "nodeOf", workload: DB }], [CENTRE]];
    expect([...cases, []].map((targets) => addedMinutes(gke, targets))).toEqual([8, 8, 1, 8]);
    expect(cases.map((targets) => getsHelp(modelWith(gke), { targets }))).toEqual([true, true, false]);
  });

  it("expects a repair only for those nodes of a pool that have the provider", () => {
    const { topology } = modelWith();
    const hybrid = { "eks.amazonaws.com/compute-type": "hybrid" };
    const model = modelWith({
      provider: "gke",
      kubelet: { bootUs: constant(seconds(150)) },
      topology: {
        ...topology,
        nodes: topology.nodes.map((node) => ({ ...node, pool: "", labels: node.id === 0 ? hybrid : {} })),
      },
      failures: [0, 1].map((node) => failureModel("power", [{ kind: "node", node }])),
    });
    expect(trialFactsOf({ model, evidence: {} }).failures?.map((failure) => failure.getsHelp)).toEqual([
      false,
      true,
    ]);
  });

  it("uses the longest grace period, also if an operator sets it later", () => {
    const actors = [
      { trigger: { kind: "at" }, steps: [{ kind: "reconfigure", nodeMonitorGracePeriodUs: seconds(160) }] },
    ] as const;
    expect([
      addedMinutes({ actors }),
      trialFactsOf({ evidence: {}, model: modelWith({ actors }) }).graceUs,
    ]).toEqual([3, seconds(160)]);
  });

  it("counts as help only a runbook that reacts to the failure", () => {
    const helps = (...kinds: ("at" | "podPending")[]) =>
      getsHelp(
        modelWith({ controlPlane: CONTROL_PLANE, actors: kinds.map((kind) => ({ trigger: { kind } })) }),
        { targets: [CENTRE] },
      );
    expect([helps("at"), helps("at", "podPending")]).toEqual([false, true]);
  });
});
