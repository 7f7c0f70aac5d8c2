import { present } from "../../src/base/assert.ts";
import { Rehearsal } from "../../src/placement/sampling/rehearsal.ts";
import { type SampleOptions, startedIn } from "../../src/placement/sampling/samples.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { seconds } from "../hand-made.ts";

/** Simulates the start of a cluster whose nodes have 8 CPUs. `nodes` has their number in each centre. */
export function start(
  objects: object[],
  nodes: Record<string, number>,
  spec: object = {},
  workload: object = {},
) {
  const { model, policies } = compiledOf(
    textOf(specOf(objects, spec, { defaultTraffic: undefined, ...workload }, nodes)),
  );
  const policy = present(policies[0], "there is a policy");
  const options: SampleOptions = {
    model,
    policy,
    registry: registryWith(),
    atUs: seconds(90),
    hasHistory: false,
    countsPods: false,
  };
  const started = present(startedIn(options, 0)[0], "there is a cluster");
  /** Binds the replicas to these nodes, in the order of their workloads' names. */
  const placedOn = (...names: string[]): Rehearsal => {
    const rehearsal = Rehearsal.of(started, { profiles: policy.profiles });
    for (const [index, replica] of started.workloads.flatMap(({ replicas }) => replicas).entries())
      rehearsal.create(replica, undefined, names[index]);
    return rehearsal;
  };
  return { started, options, placedOn };
}
