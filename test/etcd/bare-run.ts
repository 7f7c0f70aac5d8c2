/** The result of running a bare Raft group, whose members run only the Raft algorithm and no etcd server. */

import type { Micros } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { BareGroup } from "../../tools/bare-raft/group.ts";
import type { BareGroupModel } from "../../tools/bare-raft/model.ts";

export interface BareRun {
  readonly group: BareGroup;
  /**
   * The log of the run. It has one line for each change of role, term or leader, each applied entry, each
   * client response and each crash. It also has the members' internal state at the sample times.
   */
  readonly lines: readonly string[];
}

/**
 * Runs a group of Raft members without etcd servers until `untilUs` and logs its events. The members' full
 * state is logged at each time in `samplesUs` and at the end.
 */
export function runBareGroup(
  model: BareGroupModel,
  seed: number,
  untilUs: Micros,
  samplesUs: readonly Micros[] = [],
): BareRun {
  const lines: string[] = [];
  let group: BareGroup | undefined;
  const note = (text: string) => lines.push(`${group?.nowUs ?? 0} ${text}`);
  group = new BareGroup(model, new RandomStreams(`bare/${seed}`), {
    changed: (member, { role, term, leader }) => note(`m${member} ${role} term ${term} leader ${leader}`),
    applied: (member, index, term, data) => note(`m${member} applied ${index} of term ${term}: ${data}`),
    answered: (client, sentUs, outcome) => note(`client ${client}, asked at ${sentUs}: ${outcome}`),
    crashed: (member) => note(`m${member} crashed`),
  });
  for (const sampleUs of [...samplesUs, untilUs]) {
    group.run(sampleUs);
    for (let member = 0; member < model.members; member++) note(group.node(member)?.describe() ?? "down");
  }
  return { group, lines };
}

/**
 * Returns a matrix of network paths in which every pair of members has the same one-way delay and loss rate.
 */
export function paths(members: number, oneWayUs: Variate, loss = 0): BareGroupModel["paths"] {
  return Array.from({ length: members }, () => Array.from({ length: members }, () => ({ oneWayUs, loss })));
}
