/**
 * A plan made from a snapshot holds the snapshot's own pods. The test packs the requests that it gave the pods into the
 * planned nodes with a search of its own. `SEATRIAL_CASES=200` runs more cases, as `npm run nightly` does.
 */
import { afterAll, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { Workspace } from "../app/cli/harness.ts";
import { container, node, ownerOf, planOf, pod, workload } from "./snapshots.ts";

const CASES = Number(process.env.SEATRIAL_CASES ?? 3);
const NODE_MILLI_CPU = 2000;

const workspace = new Workspace();
afterAll(() => workspace.remove());

function randomSnapshot(seed: number) {
  const random = new RandomStreams(`own pods ${seed}`).stream("cluster");
  const sometimes = (amount: number): number => (random.below(2) === 0 ? 0 : amount * (1 + random.below(2)));
  const podLimit = 4 + random.below(8);
  const nodes = ["a", "b", "c"].map((zone) => node(`n${zone}`, zone, { pods: String(podLimit) }));
  const items: object[] = [...nodes];
  /** Returns a pod spec with random additions, and the CPU that it requests. */
  const admitted = (base: number): [spec: object, milliCpu: number] => {
    const [raised, proxy, sidecar, init, overhead] = [100, 50, 50, 300, 25].map(sometimes) as number[];
    const own = base + (raised ?? 0);
    const spec = {
      containers: [container("app", own), ...(proxy ? [container("proxy", proxy)] : [])],
      initContainers: [
        ...(sidecar ? [container("sidecar", sidecar, { restartPolicy: "Always" })] : []),
        ...(init ? [container("init", init)] : []),
      ],
      ...(overhead && { overhead: { cpu: `${overhead}m` } }),
    };
    return [spec, Math.max(own + (proxy ?? 0), init ?? 0) + (sidecar ?? 0) + (overhead ?? 0)];
  };
  const template = (milliCpu: number) => ({ containers: [container("app", milliCpu)] });
  const pods: { milliCpu: number; isReplaced: boolean }[] = [];
  const add = (name: string, [spec, milliCpu]: [object, number], owner?: { kind: string }): void => {
    items.push(pod(name, `n${"abc"[random.below(3)]}`, spec, owner));
    pods.push({ milliCpu, isReplaced: owner?.kind === "ReplicaSet" });
  };
  for (const name of ["web", "api"]) {
    const [replicas, base, old] = [1 + random.below(4), 100 * (1 + random.below(3)), sometimes(250)];
    items.push(workload("Deployment", name, replicas, template(base)));
    if (random.below(2) === 0)
      items.push(
        workload("ReplicaSet", `${name}-new`, replicas, template(base), name),
        workload("ReplicaSet", `${name}-old`, 1, template(old), name),
      );
    const isAlike = random.below(2) === 0;
    const first = admitted(base);
    for (let index = 0; index < replicas; index++)
      add(`${name}-new-${index}`, isAlike ? first : admitted(base), ownerOf("ReplicaSet", `${name}-new`));
    if (old > 0) add(`${name}-old-0`, admitted(old), ownerOf("ReplicaSet", `${name}-old`));
  }
  items.push(workload("StatefulSet", "db", 2, template(200)));
  for (const name of ["db-0", "db-1"]) add(name, admitted(200), ownerOf("StatefulSet", "db"));
  add("bare", admitted(100));
  const [daemon, daemonMilliCpu] = admitted(50);
  items.push(workload("DaemonSet", "agent", undefined, template(50)));
  for (const { metadata } of nodes)
    items.push(pod(`agent-${metadata.name}`, metadata.name, daemon, ownerOf("DaemonSet", "agent")));
  return { items, pods, free: { milliCpu: NODE_MILLI_CPU - daemonMilliCpu, pods: podLimit - 1 } };
}

type Free = { readonly milliCpu: number; readonly pods: number };

/** `sizes` are in descending order. */
function packs([size, ...others]: readonly number[], nodes: readonly Free[]): boolean {
  if (size === undefined) return true;
  return nodes.some(
    ({ milliCpu, pods }, index) =>
      milliCpu >= size &&
      pods > 0 &&
      nodes.findIndex((other) => other.milliCpu === milliCpu && other.pods === pods) === index &&
      packs(others, nodes.with(index, { milliCpu: milliCpu - size, pods: pods - 1 })),
  );
}

it.each([...Array(CASES).keys()])("a plan holds the pods of its snapshot: seed %i", async (seed) => {
  const { items, pods, free } = randomSnapshot(seed);
  const survives = seed % 4 === 0;
  const { nodes, plan } = await planOf(workspace, items, { survive: survives ? ["anyCentre"] : [] });
  const holds = (some: typeof pods, count: number): boolean =>
    packs(
      some.map(({ milliCpu }) => milliCpu).sort((a, b) => b - a),
      Array(count).fill(free),
    );
  expect(holds(pods, nodes)).toBe(true);
  const lost = survives ? Math.max(...Object.values(plan.search.counts ?? {})) : 0;
  expect(
    holds(
      pods.filter(({ isReplaced }) => isReplaced),
      nodes - lost,
    ),
  ).toBe(true);
});
