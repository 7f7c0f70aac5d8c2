/** Generates clusters of 50 to 300 pods of mixed sizes in three equal zones. */
import { present } from "../../src/base/assert.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { nodePool, workloadOf } from "../small-scenario.ts";

export interface MixedCluster {
  readonly pools: Readonly<Record<string, readonly object[]>>;
  readonly objects: readonly object[];
  readonly options: PlanOptions;
}

export function mixedCluster(seed: number): MixedCluster {
  const random = new RandomStreams("mixed clusters").counted("inputs");
  let count = 0;
  const oneOf = <Value>(...values: Value[]): Value =>
    present(values[Math.floor(random.uniform(seed, count++) * values.length)], "there is a value");
  const [pods, nodeCores] = [oneOf(50, 50, 70, 100, 150, 300), oneOf(8, 16)];
  const workload = (name: string, replicas: number, cores: number, kind?: string) => {
    const requests = { cpu: `${cores}`, memory: `${cores * oneOf(1024, 2048, 4096)}Mi` };
    return workloadOf(name, replicas, { containers: [{ name, image: name, resources: { requests } }] }, kind);
  };
  const [large, medium] = [oneOf(1, 2, 3), Math.round(pods * oneOf(0.1, 0.2))];
  const small = Math.round((pods - large - medium) * oneOf(0.3, 0.6));
  const objects = [
    workload("web", small, oneOf(0.25, 0.5)),
    workload("worker", pods - large - medium - small, oneOf(0.5, 0.7, 1)),
    workload("api", medium, oneOf(1.5, 2)),
    workload("search", large, oneOf(3, 4, 6), oneOf("Deployment", "Deployment", "StatefulSet")),
  ];
  const allocatable = { cpu: `${nodeCores}`, memory: `${4 * nodeCores}Gi` };
  const pools = [nodePool("app", Math.ceil(pods / nodeCores), { allocatable, price: 0.4 })];
  const options = oneOf<PlanOptions>(
    {},
    { survive: ["anyNode"] },
    { survive: ["anyCentre"] },
    { survive: ["anyCentre"] },
    { survive: ["anyCentre"], drained: 1 },
  );
  return { pools: { a: pools, b: pools, c: pools }, objects, options };
}
