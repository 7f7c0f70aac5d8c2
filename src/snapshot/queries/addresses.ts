/**
 * Reports how many nodes, pods and Services fit into a scenario's IP address ranges, compared with how many
 * the scenario uses.
 */

import { wholeValue } from "../../base/units/quantity.ts";
import {
  type AddressUseRow,
  addressUse,
  servicesWithAddress,
} from "../../cluster/container-network/rules/addresses/needs.ts";
import { capacityOf } from "../../cluster/container-network/rules/addresses/plan.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { chosenCluster } from "../../experiments/input/cluster-choice.ts";
import { compileAndValidate, openScenario } from "../../experiments/input/open-scenario.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { compileAddresses } from "../../scenario/addresses.ts";

export interface AddressUsage {
  readonly ranges: readonly { readonly for: string; readonly range: string }[];
  readonly use: readonly AddressUseRow[];
}

/** Throws {@link BadInput} if the scenario is invalid or has no `spec.network.addresses`. */
export async function addressUsage(
  file: string,
  options: { readonly cluster?: string } = {},
): Promise<AddressUsage & { readonly warnings: readonly string[] }> {
  const opened = await openScenario(file, {}, "first");
  const { compiled: scenario, warnings } = await compileAndValidate(opened);
  const written = opened.parsed.scenario.spec.network?.addresses;
  if (written === undefined) {
    throw new BadInput([
      `${file}: expected spec.network.addresses, such as { pods: 10.244.0.0/16, services: 10.96.0.0/12 }`,
    ]);
  }
  const plan = compileAddresses(written, { document: opened.parsed.document, at: [] }, new Problems());
  const {
    topology: { nodes },
    objects,
  } = chosenCluster(scenario.model, options.cluster).model;
  const use = addressUse(capacityOf(plan), {
    nodes: nodes.length,
    podsPerNode: Math.max(0, ...nodes.map(({ allocatable }) => wholeValue(allocatable.pods ?? 0n))),
    services: servicesWithAddress(objects),
  });
  return {
    ranges: plan.ranges.map(({ name, range }) => ({ for: name, range: range.text })),
    use,
    warnings: warnings.map(formatProblem),
  };
}
