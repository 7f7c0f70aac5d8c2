/** Runs a bare Raft group and logs all observable events and, at the end, the members' internal state. */

import type { Micros } from "../../src/base/units/time.js";
import type { Variate } from "../../src/base/units/variate.js";
import { RandomStreams } from "../../src/engine/random.js";
import { BareGroup } from "../../tools/bare-raft/group.js";
import type { BareGroupModel } from "../../tools/bare-raft/model.js";

export interface BareRun {
  readonly group: BareGroup;
  /**
   * One line per role, term or leader change, applied entry, response and crash, plus the sampled states of
   * the members.
   */
  readonly lines: readonly string[];
}

/** Logs the members' full state at each of `samplesUs` and at the end. */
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

/** Returns a path matrix with the same path between all members. */
export function paths(members: number, oneWayUs: Variate, loss = 0): BareGroupModel["paths"] {
  return Array.from({ length: members }, () => Array.from({ length: members }, () => ({ oneWayUs, loss })));
}
