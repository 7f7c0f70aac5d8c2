/**
 * Makes the scenario of a witness from its fields (witness.ts). A challenge stores only those fields and the scenario to which
 * they apply, so that `seatrial merge` can write the witnesses too.
 */

import type { TopologyTerms } from "../../base/topology-terms.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import { markedIfIncomplete } from "../../experiments/input/incomplete-copies.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { portableScenario } from "../../experiments/input/scenario-file.ts";
import type { PortableScenario } from "../../experiments/results/portable-scenario.ts";
import { withPoolCount } from "../../scenario/pool-counts.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import type { Risk } from "./risks.ts";

/** The user's scenario with the command's options, by the name of the policy or candidate. */
export type WitnessBases = Readonly<Record<string, PortableScenario>>;

export function witnessBases(
  opened: OpenedScenario<ExperimentInputOptions>,
  terms: TopologyTerms | undefined,
): WitnessBases {
  const { parsed, options, policies } = opened;
  const scenario = (options.nodes ?? []).reduce(withPoolCount, parsed.scenario);
  const original = { ...opened, parsed: { ...parsed, scenario } };
  const base = markedIfIncomplete(portableScenario(original, terms), original);
  return Object.fromEntries(policies.map(({ name }) => [name, base]));
}

const SUFFIX = /-risk$/;

/** With the suffix, a name has at most the 63 characters of a DNS label. */
const NAME_LENGTH_MAX = 58;

export function witnessOf({ witness }: Pick<Risk, "witness">, base: PortableScenario): PortableScenario {
  const { spec, ...head } = withFields(base.scenario, witness.fields);
  // With the same name, its run would replace the results that it belongs to.
  const name = `${head.metadata.name.replace(SUFFIX, "").slice(0, NAME_LENGTH_MAX)}-risk`;
  return { ...base, scenario: { ...head, metadata: { name }, spec } };
}

/** A witness is about one placement, so by default it is not challenged. It gives that placement by its nodes, or by the seed of a sample. */
export function isWitness({ metadata, spec }: Scenario): boolean {
  const isPlaced = spec.workload?.placement?.some(({ exact }) => exact === true) === true;
  return SUFFIX.test(metadata.name) && (isPlaced || /^placement-\d+$/.test(String(spec.seed)));
}
