/** Changes the node pools of a scenario as it is written. */
import type { NodePoolCount } from "./compile/topology.ts";
import type { Scenario } from "./schema/scenario.ts";
import type { NodePoolInput } from "./schema/topology.ts";

/** Does what `--nodes` does. */
export function withPoolCount(scenario: Scenario, nodes: NodePoolCount): Scenario {
  const { count } = nodes;
  return withPools(scenario, (name, pool) => {
    if (name !== nodes.pool) return pool;
    const { min, max = 0 } = pool;
    return {
      ...pool,
      count,
      min: min && Math.min(min, count),
      max: max > pool.count ? Math.max(max, count) : undefined,
    };
  });
}

export function withPools(
  scenario: Scenario,
  change: (name: string, pool: NodePoolInput) => NodePoolInput | [],
): Scenario {
  const { spec } = scenario;
  const sites = spec.topology?.sites?.map((site) => ({
    ...site,
    centres: site.centres.map((centre) => ({
      ...centre,
      nodePools: centre.nodePools?.flatMap((pool) => change(`${centre.name}/${pool.name}`, pool)),
    })),
  }));
  return { ...scenario, spec: { ...spec, topology: { ...spec.topology, sites } } };
}
