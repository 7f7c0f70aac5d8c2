/** Collects the calls that the requests of users may make, although no setting in the input shows them. */

import { present } from "../../base/assert.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "./compiled-input.ts";
import type { SuspectedCall } from "./front-ends.ts";
import { statesAllCalls } from "./listed-calls.ts";
import { nameOf } from "./service-graph.ts";
import { suspectedBackEndCalls } from "./uncalled-back-ends.ts";
import { suspectedStoreCalls } from "./uncalled-stores.ts";

/** Both the doubt and the inventory ask for them. */
const FOUND = new WeakMap<CompiledInput, readonly SuspectedCall[]>();

export function suspectedCalls(input: CompiledInput): readonly SuspectedCall[] {
  return FOUND.getOrInsertComputed(input, findSuspectedCalls);
}

function findSuspectedCalls(input: CompiledInput): SuspectedCall[] {
  if (input.model.traffic.length === 0 || statesAllCalls(input.spec)) return [];
  const suspected = [...suspectedStoreCalls(input), ...suspectedBackEndCalls(input)];
  const distinct = Map.groupBy(suspected, ({ from, to }) => `${subjectOf(from)} ${nameOf(to)}`);
  return Array.from(distinct.values(), ([call]) => present(call, "a group has a call"));
}
