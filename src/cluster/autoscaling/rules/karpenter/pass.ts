/** Runs a whole disruption pass on a cluster in which only the clock moves, as in a dry run or a recording. */
import type { Micros } from "../../../../base/units/time.ts";
import { KarpenterCluster } from "./cluster.ts";
import { type Command, METHODS, type MethodResult, runMethod, VALIDATION_US, validate } from "./disrupt.ts";

export interface DisruptionPass {
  /** The methods that ran. Only the last one can have a command that passed validation. */
  readonly methods: readonly MethodResult[];
  readonly command: Command | undefined;
  readonly waitedUs: Micros;
}

export function disruptionPass(start: KarpenterCluster): DisruptionPass {
  const methods: MethodResult[] = [];
  let cluster = start;
  let command: Command | undefined;
  for (const method of METHODS) {
    const result = runMethod(cluster, method);
    methods.push(result);
    if (result.command === undefined) continue;
    cluster = new KarpenterCluster({ ...cluster.state, nowUs: cluster.state.nowUs + VALIDATION_US });
    command = validate(cluster, result.command);
    if (command !== undefined) break;
  }
  return { methods, command, waitedUs: cluster.state.nowUs - start.state.nowUs };
}
