/** The experiment in which leadership is transferred on request while a client writes continuously. */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { SequentialWriter } from "../../../src/etcd/clients/workloads.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Attempts, firstLine, Harness } from "./harness.ts";
import { type MeasuredClient, memberOf, readSetup, type Setup, toUs } from "./setup.ts";
import { addTrial, type Columns } from "./statistic.ts";
import { column } from "./trials.ts";

export interface MoveLeaderPlan {
  readonly setup: Setup;
  readonly client: MeasuredClient;
  readonly attemptTimeoutMs: number;
  readonly moves: readonly { readonly from: number; readonly to: number; readonly trials: number }[];
}

/** The default timeout of each write. */
const ATTEMPT_TIMEOUT_MS = 1000;
const BEFORE_MS = [500, 1000] as const;
const AFTER_MS = 1500;
const TRANSFER_TIMEOUT_MS = 10_000;

export function readMoveLeader(fields: Fields): MeasuredCase<MoveLeaderPlan> {
  const setup = readSetup(fields);
  const read = fields.each("moves", (move) => {
    const trials = move.each("trials", (trial) => trial);
    const from = memberOf(move.text("from"), setup, move, "from");
    const to = memberOf(move.text("to"), setup, move, "to");
    const name = `${move.text("from")} to ${move.text("to")}`;
    const statistics = [
      column(`${name}: new leader`, "latency", trials, (trial) => trial.numberOrNull("became_leader_ms")),
      column(`${name}: API call`, "latency", trials, (trial) => trial.numberOrNull("api_ms")),
      column(`${name}: normal write`, "latency", trials, (trial) => trial.numberOrNull("normal_write_ms")),
      // The longest gap between writes is printed but not tested. After a lost write it is just the write's
      // timeout, so the fraction of trials with a lost write is tested instead. In other trials it mostly
      // reflects stalls of the measuring machine.
      column(`${name}: longest gap between writes`, "printed", trials, (trial) =>
        trial.flagOr("write_lost", false) ? null : trial.numberOrNull("max_write_gap_ms"),
      ),
      column(`${name}: a write lost`, "share", trials, (trial) =>
        trial.flagOr("write_lost", false) ? 1 : 0,
      ),
    ];
    return { from, to, trials: trials.length, statistics };
  });
  return {
    kind: "move-leader",
    plan: {
      setup,
      client: writerOf(fields, setup),
      attemptTimeoutMs: fields.numberOr("attempt_timeout_ms", ATTEMPT_TIMEOUT_MS),
      moves: read.map(({ from, to, trials }) => ({ from, to, trials })),
    },
    statistics: read.flatMap(({ statistics }) => statistics),
    trialsPerRun: Math.min(...read.map(({ trials }) => trials)),
    summary: `${read.length} moves, ${read.reduce((sum, { trials }) => sum + trials, 0)} trials`,
  };
}

/**
 * Returns the client that writes during the transfer. By default it is in the second centre and uses that
 * centre's first member.
 */
function writerOf(fields: Fields, setup: Setup): MeasuredClient {
  const centre = fields.textOr("client_dc", setup.centres[1] ?? setup.centres[0] ?? "");
  const named = fields.isAbsent("client_member") ? undefined : fields.text("client_member");
  const member = setup.members.findIndex((one) =>
    named === undefined ? one.centre === centre : one.name === named,
  );
  if (member < 0) fields.addError("client_dc", `expected one of ${setup.centres.join(", ")}`);
  return { name: `${centre}->${setup.members[member]?.name}`, centre, member: Math.max(0, member) };
}

export function simulateMoveLeader(plan: MoveLeaderPlan, seed: string): Columns {
  const { setup } = plan;
  const harness = new Harness(setup, seed);
  const columns: Columns = {};
  for (const { from, to, trials } of plan.moves) {
    const name = `${setup.members[from]?.name} to ${setup.members[to]?.name}`;
    for (let trial = 0; trial < trials; trial++) {
      harness.settle(from);
      addTrial(columns, simulateTrial(harness, plan, name, from, to));
    }
  }
  return columns;
}

function simulateTrial(
  harness: Harness,
  { client, attemptTimeoutMs }: MoveLeaderPlan,
  name: string,
  from: number,
  to: number,
) {
  const seen = new Attempts();
  const writer = new SequentialWriter(harness.client(client.centre), {
    client: `writer@${harness.nowUs}`,
    target: harness.target(client.member),
    sink: seen,
    timeoutUs: toUs(attemptTimeoutMs),
    pauseAfterOkUs: 0,
    pauseAfterFailureUs: MILLISECOND,
    keyFor: () => "move",
  });
  const startUs = harness.nowUs;
  harness.run(harness.uniform(...BEFORE_MS));
  const eventUs = harness.nowUs;
  harness.log = [];
  let answeredUs: number | undefined;
  let isMoved = false;
  harness
    .client(harness.centreOf(from))
    .call(
      harness.target(from).host,
      { type: "moveLeader", target: to },
      TRANSFER_TIMEOUT_MS * MILLISECOND,
      (result) => {
        answeredUs = harness.nowUs;
        isMoved = result.type === "response" && result.response.outcome.type !== "error";
      },
    );
  harness.waitFor(() => answeredUs !== undefined, TRANSFER_TIMEOUT_MS);
  harness.runUntil(eventUs + AFTER_MS * MILLISECOND);
  writer.stop();
  harness.waitFor(() => writer.isFinished, 2 * attemptTimeoutMs);
  const isLost = seen.failures > 0;
  return {
    [`${name}: new leader`]: firstLine(harness.log, "leader", [to], eventUs),
    [`${name}: API call`]: isMoved && answeredUs !== undefined ? (answeredUs - eventUs) / MILLISECOND : null,
    [`${name}: normal write`]: seen.medianLatency(startUs, eventUs),
    [`${name}: longest gap between writes`]: isLost ? null : seen.longestGap(eventUs, harness.nowUs),
    [`${name}: a write lost`]: isLost ? 1 : 0,
  };
}
