/**
 * Checks monthly plans of small random clusters without the planner. The test computes each month's replicas itself,
 * builds that month's nodes from plan.csv, and lets `seatrial schedule` place the pods before and after each loss.
 * `SEATRIAL_CASES=60` runs more cases, as `npm run nightly` does.
 */
import { afterAll, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { Workspace } from "../app/cli/harness.ts";

const CASES = Number(process.env.SEATRIAL_CASES ?? 2);
const MONTHS = 4;
const ZONES = ["a", "b", "c"];

const workspace = new Workspace();
afterAll(() => workspace.remove());

interface Work {
  readonly name: string;
  readonly replicas: number;
  readonly millicores: number;
  readonly percent: number;
}

interface TestNode {
  readonly name: string;
  readonly zone: string;
  readonly cores: number;
}

interface Placement {
  readonly name: string;
  readonly node: string;
}

function caseOf(seed: number) {
  const random = new RandomStreams(String(seed)).stream("months");
  const pools = [4, 8].slice(0, 1 + random.below(2)).map((cores) => ({
    name: `cores${cores}`,
    count: random.below(3),
    price: (cores * (8 + random.below(5))) / 100,
    allocatable: { cpu: String(cores), memory: "64Gi" },
  }));
  const work = Array.from(
    { length: 1 + random.below(3) },
    (_, index): Work => ({
      name: `w${index}`,
      replicas: 2 + random.below(8),
      millicores: 250 * (1 + random.below(8)),
      percent: random.below(35) - 5,
    }),
  );
  return { pools, work, survive: random.below(3) === 0 ? "anyNode" : "anyZone" };
}

function podSpec({ millicores }: Work) {
  return { containers: [{ name: "main", image: "app", resources: { requests: { cpu: `${millicores}m` } } }] };
}

function deploymentOf(work: Work, month: number) {
  const labels = { app: work.name };
  const replicas = Math.max(1, Math.round(work.replicas * (1 + work.percent / 100) ** month + 1e-6));
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: podSpec(work) },
  };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: work.name }, spec };
}

function podOf({ name, node }: Placement, all: readonly Work[]) {
  const work = present(
    all.find((one) => name.startsWith(`${one.name}-`)),
    "a pod is named after its Deployment",
  );
  const owner = {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    name: work.name,
    uid: work.name,
    controller: true,
  };
  const metadata = { name, labels: { app: work.name }, ownerReferences: [owner] };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata,
    spec: { ...podSpec(work), nodeName: node },
    status: { phase: "Running" },
  };
}

function nodeOf({ name, zone, cores }: TestNode) {
  const metadata = { name, labels: { "topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name } };
  const allocatable = { cpu: String(cores), memory: "64Gi", pods: "110" };
  return { apiVersion: "v1", kind: "Node", metadata, status: { allocatable } };
}

function listFile(name: string, items: readonly object[]): string {
  return workspace.write(name, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

/** Returns the nodes of each month, from the columns that are named after pools. */
function nodesByMonth(csv: string): TestNode[][] {
  const [header = [], ...rows] = csv
    .trim()
    .split("\n")
    .map((line) => line.replace(/".*"/, "").split(","));
  return rows.map((row) =>
    header.flatMap((column, index) => {
      const [, zone, cores] = /^(\w)\/cores(\d+)$/.exec(column) ?? [];
      return Array.from({ length: zone === undefined ? 0 : Number(row[index]) }, (_, ordinal) => ({
        name: `${zone}-cores${cores}-${ordinal}`,
        zone: zone ?? "",
        cores: Number(cores),
      }));
    }),
  );
}

async function schedule(context: string, ...args: string[]): Promise<Placement[]> {
  const { code, stdout, stderr } = await workspace.inProcess(
    "schedule",
    ...args,
    "--require-all",
    "-o",
    "json",
  );
  expect(code, `${context}\n${stderr}`).toBe(0);
  return (JSON.parse(stdout) as { placements: Placement[] }).placements;
}

it.each(Array.from({ length: CASES }, (_, seed) => seed))(
  "holds each month's pods after each loss when seatrial schedule places them (seed %i)",
  async (seed) => {
    const { pools, work, survive } = caseOf(seed);
    const spec = {
      horizon: "15m",
      controlPlane: { managed: true },
      topology: { regions: [{ name: "r", zones: ZONES.map((name) => ({ name, nodePools: pools })) }] },
      workload: { objects: work.map((one) => deploymentOf(one, 0)) },
    };
    const scenario = {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "random" },
      spec,
    };
    const { code, stderr } = await workspace.inProcess(
      ...["plan", workspace.write("scenario.yaml", JSON.stringify(scenario)), "--survive", survive],
      ...["--growth-of", ...work.map(({ name, percent }) => `default/${name}=${percent}%`)],
      ...["--months", String(MONTHS), "--no-simulate", "--out", "out"],
    );
    expect(code, stderr).toBe(0);
    const months = nodesByMonth(workspace.read("out/plan.csv"));
    expect(months).toHaveLength(1 + MONTHS);
    for (const [month, nodes] of [...months.entries()].slice(1)) {
      const earlier = month === 1 ? [] : (months[month - 1] ?? []);
      expect(nodes, `month ${month} keeps the earlier nodes`).toEqual(expect.arrayContaining(earlier));
      const deployments = work.map((one) => deploymentOf(one, month));
      const placed = await schedule(
        `month ${month}`,
        ...[
          "--snapshot",
          listFile("nodes.json", nodes.map(nodeOf)),
          "--add",
          listFile("apps.json", deployments),
        ],
      );
      expect(placed).toHaveLength(deployments.reduce((sum, one) => sum + one.spec.replicas, 0));
      const snapshot = listFile("running.json", [
        ...nodes.map(nodeOf),
        ...deployments.map((one) => ({ ...one, kind: "ReplicaSet" })),
        ...placed.map((pod) => podOf(pod, work)),
      ]);
      const losses =
        survive === "anyNode" ? nodes.map(({ name }) => name) : new Set(nodes.map(({ zone }) => zone));
      for (const lost of losses) {
        const flag = survive === "anyNode" ? "--drain" : "--without-zone";
        const moved = await schedule(`month ${month} without ${lost}`, "--snapshot", snapshot, flag, lost);
        const displaced = placed.filter(({ node }) => node === lost || node.startsWith(`${lost}-cores`));
        expect(moved).toHaveLength(displaced.length);
      }
    }
  },
);
