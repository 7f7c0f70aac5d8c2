/**
 * The experiment in which the quorum is lost while clients write. The surviving member is then restarted as a
 * single-member cluster, through --force-new-cluster or a snapshot restore. The experiment counts the
 * acknowledged writes that are missing from it.
 */

import { MILLISECOND, type Micros, SECOND } from "../../../src/base/units/time.ts";
import type { ClientHost, Sleeper } from "../../../src/etcd/clients/client.ts";
import type { Target } from "../../../src/etcd/clients/client-record.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Harness } from "./harness.ts";
import { memberOf, readSetup, type Setup } from "./setup.ts";
import { addTrial, type Columns, type Statistic, type Value } from "./statistic.ts";
import { column } from "./trials.ts";

export interface QuorumLossPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly lost: readonly number[];
  readonly survivor: number;
  readonly method: "force-new-cluster" | "snapshot";
  readonly writers: readonly {
    readonly centre: string;
    readonly member: number;
    readonly concurrent: number;
  }[];
  /**
   * The measured rates of acknowledged writes. They depend on the measuring machine, so they are an input to
   * the simulation.
   */
  readonly ratesPerSecond: readonly number[];
  /** How long `etcdutl snapshot restore` took. */
  readonly restoreMs: number;
  readonly longPuts: boolean;
  readonly valueBytes: number;
}

/** The clients write for a random time in this range before the quorum is lost. */
const WRITES_MS = [1200, 1700] as const;
/**
 * The delay between partitioning the members and killing them. It is not 0, because the recordings contain a
 * few acknowledgements up to 3 ms after the partition.
 */
const KILLED_AFTER_MS = 1;
const PUTS_AFTER_LOSS = 3;
const PUT_AFTER_LOSS_MS = 700;
const LONG_PUT_MS = 15_000;
/** Settings of the put that is retried until the recovered cluster accepts it. */
const RECOVERY_ATTEMPT_MS = 500;
const RECOVERY_PAUSE_MS = 10;
const RECOVERY_TIMEOUT_MS = 60_000;
/**
 * A write can be lost only if it was acknowledged within one link delay before the partition, while it was
 * still on its way to the survivor. This margin allows for handling and delivering the response.
 */
const AGE_SLACK_MS = 0.5;

export function readQuorumLoss(fields: Fields): MeasuredCase<QuorumLossPlan> {
  const setup = readSetup(fields);
  const trials = fields.each("trials", (trial) => trial);
  const lost = fields.texts("lost_members").map((name) => memberOf(name, setup, fields, "lost_members"));
  const survivor = memberOf(fields.text("survivor"), setup, fields, "survivor");
  if (lost.includes(survivor)) fields.addError("survivor", "expected a member that was not lost");
  const writers = fields.each("writers", (writer) => ({
    centre: centreOf(writer, setup),
    member: memberOf(writer.text("member"), setup, writer, "member"),
    concurrent: writer.positive("concurrent"),
  }));
  const leaderName =
    typeof fields.raw("leader") === "string" ? fields.text("leader") : setup.members[0]?.name;
  const restoreTimes = trials
    .map((trial) => trial.numberOrNull("restore_cmd_ms"))
    .filter((one) => one !== null);
  const slowestUs = Math.max(...lost.map((member) => linkDelayUs(setup, member, survivor)));
  return {
    kind: "quorum-loss",
    plan: {
      setup,
      leader: memberOf(leaderName ?? "", setup, fields, "leader"),
      lost,
      survivor,
      method: methodOf(fields),
      writers,
      ratesPerSecond: trials.map((trial) => trial.positive("write_rate_per_s")),
      restoreMs: middle(restoreTimes),
      longPuts: trials.some((trial) => !trial.isAbsent("long_put")),
      valueBytes: fields.numberOr("value_bytes", 0),
    },
    statistics: [
      column("acknowledged writes per s", "printed", trials, (trial) => trial.number("write_rate_per_s")),
      column("acknowledged writes lost", "time", trials, (trial) => trial.number("acked_lost")),
      column("oldest lost acknowledgement, before the cut", "time", trials, (trial) =>
        trial.numberOrNull("oldest_lost_ack_before_cut_ms"),
      ),
      {
        name: "ages of lost acknowledgements",
        rule: {
          description: "never older than the link delay to the survivor",
          min: Number.NEGATIVE_INFINITY,
          max: slowestUs / MILLISECOND + AGE_SLACK_MS,
        },
        measured: trials.flatMap((trial) => trial.numbers("lost_ack_ages_ms")),
      },
      column("recovery (kill to first write)", "time", trials, (trial) => trial.numberOrNull("recovery_ms")),
      longPutStatistic(trials),
      column(
        "put answered between loss and recovery",
        { description: "no put without a quorum", min: 0, max: 0 },
        trials,
        (trial) =>
          trial.has("put_after_loss")
            ? trial.texts("put_after_loss").filter((one) => one === "ok").length
            : null,
      ),
    ],
    trialsPerRun: 1,
    summary: `${lost.length} of ${setup.members.length} lost, ${fields.textOr("method", "?")}, ${trials.length} trials`,
  };
}

function centreOf(writer: Fields, setup: Setup): string {
  const centre = writer.text("client_dc");
  if (!setup.centres.includes(centre))
    writer.addError("client_dc", `expected one of ${setup.centres.join(", ")}`);
  return centre;
}

function methodOf(fields: Fields): QuorumLossPlan["method"] {
  const method = fields.text("method");
  if (/force/i.test(method)) return "force-new-cluster";
  if (/snapshot|restore|backup/i.test(method)) return "snapshot";
  fields.addError("method", "expected force-new-cluster or a snapshot restore");
  return "snapshot";
}

function longPutStatistic(trials: readonly Fields[]): Statistic {
  const times = trials.map((trial) =>
    trial.isAbsent("long_put") ? null : trial.fields("long_put").numberOrNull("ms"),
  );
  return {
    name: "put without quorum, until the server gives up",
    rule: "latency",
    measured: times.filter((one): one is number => one !== null),
  };
}

function linkDelayUs(setup: Setup, from: number, to: number): Micros {
  const place = (member: number): number => setup.centres.indexOf(setup.members[member]?.centre ?? "");
  return setup.oneWayUs[place(from)]?.[place(to)] ?? 0;
}

function middle(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}

export function simulateQuorumLoss(plan: QuorumLossPlan, seed: string): Columns {
  const { setup, leader, lost, survivor } = plan;
  const { ratesPerSecond: rates } = plan;
  const harness = new Harness(setup, seed);
  harness.settle(leader);
  const rate = rates[Math.floor(harness.uniform(0, rates.length))] ?? 100;
  const writers = startWriters(harness, plan, rate);
  const startUs = harness.nowUs;
  harness.run(harness.uniform(...WRITES_MS));
  const partitionUs = harness.nowUs;
  const links = harness.linksAround([survivor]);
  harness.partition(links);
  harness.run(KILLED_AFTER_MS);
  harness.kill(lost);
  for (const writer of writers) writer.stop();
  const putAnswered = putsWithoutQuorum(harness, plan);
  const isLong = plan.longPuts && harness.uniform(0, 1) < LONG_PUT_FRACTION;
  const longPut = isLong ? longPutMs(harness, survivor) : undefined;
  const recovery = recover(harness, plan);
  const acked = writers.flatMap((writer) => writer.acked);
  const store = harness.world.group.member(survivor).store;
  const isThere = (key: string): boolean => store !== undefined && store.get(key) !== undefined;
  const ages = acked.filter(({ key }) => !isThere(key)).map(({ us }) => (partitionUs - us) / MILLISECOND);
  const columns: Columns = {
    "ages of lost acknowledgements": ages,
    "put without quorum, until the server gives up": longPut === undefined ? [] : [longPut],
  };
  addTrial(columns, {
    "acknowledged writes per s": (acked.length * SECOND) / (partitionUs - startUs),
    "acknowledged writes lost": ages.length,
    "oldest lost acknowledgement, before the cut": ages.length === 0 ? null : Math.max(...ages),
    "recovery (kill to first write)": recovery,
    "put answered between loss and recovery": putAnswered,
  });
  return columns;
}

/**
 * The fraction of the recorded trials that also sent a put with a 15 s timeout, to see when the server gives
 * up without a quorum.
 */
const LONG_PUT_FRACTION = 0.15;

function putsWithoutQuorum(harness: Harness, { survivor, setup }: QuorumLossPlan): number {
  let answered = 0;
  for (let put = 0; put < PUTS_AFTER_LOSS; put++) {
    const request = { type: "put", key: `after-loss-${put}`, value: "" } as const;
    const result = harness.call(setup.members[survivor]?.centre ?? "", survivor, request, PUT_AFTER_LOSS_MS);
    if (result.type === "response" && result.response.outcome.type !== "error") answered++;
  }
  return answered;
}

function longPutMs(harness: Harness, survivor: number): Value {
  const startUs = harness.nowUs;
  harness.call(harness.centreOf(survivor), survivor, { type: "put", key: "long", value: "" }, LONG_PUT_MS);
  return (harness.nowUs - startUs) / MILLISECOND;
}

function recover(harness: Harness, { survivor, method, restoreMs }: QuorumLossPlan): Value {
  const { group } = harness.world;
  const killUs = harness.nowUs;
  harness.kill([survivor]);
  if (method === "force-new-cluster") harness.start(survivor, { forceNewCluster: true });
  else {
    const backup = group.databaseFile(survivor);
    harness.run(restoreMs);
    harness.start(survivor, { restore: { backup, members: [survivor] } });
  }
  while (harness.nowUs - killUs < RECOVERY_TIMEOUT_MS * MILLISECOND) {
    const request = { type: "put", key: "recovered", value: "" } as const;
    const result = harness.call(harness.centreOf(survivor), survivor, request, RECOVERY_ATTEMPT_MS);
    if (result.type === "response" && result.response.outcome.type !== "error")
      return (harness.nowUs - killUs) / MILLISECOND;
    harness.run(RECOVERY_PAUSE_MS);
  }
  return null;
}

interface Acknowledged {
  readonly key: string;
  readonly us: Micros;
}

function startWriters(
  harness: Harness,
  { writers, valueBytes }: QuorumLossPlan,
  rate: number,
): PacedWriter[] {
  const total = writers.reduce((sum, { concurrent }) => sum + concurrent, 0);
  const meanUs = (total * SECOND) / rate;
  return writers.flatMap(({ centre, member, concurrent }) =>
    Array.from(
      { length: concurrent },
      (_, index) =>
        new PacedWriter(
          harness,
          harness.client(centre),
          harness.target(member),
          `${centre}-${member}-${index}`,
          meanUs,
          valueBytes,
        ),
    ),
  );
}

/**
 * A client that writes new keys one at a time, at the measured mean rate. The real clients were limited more
 * by their machine than by etcd, so the rate must be imposed. The time between the starts of two writes is
 * exponentially distributed, but a write never starts before the previous one has completed.
 */
class PacedWriter implements Sleeper {
  readonly acked: Acknowledged[] = [];
  #number = 0;
  #isStopped = false;
  readonly #harness: Harness;
  readonly #host: ClientHost;
  readonly #target: Target;
  readonly #name: string;
  readonly #meanUs: number;
  readonly #bytes: number;

  constructor(
    harness: Harness,
    host: ClientHost,
    target: Target,
    name: string,
    meanUs: number,
    bytes: number,
  ) {
    this.#harness = harness;
    this.#host = host;
    this.#target = target;
    this.#name = name;
    this.#meanUs = meanUs;
    this.#bytes = bytes;
    host.wakeAt(host.now + Math.round(harness.uniform(0, meanUs)), this);
  }

  stop(): void {
    this.#isStopped = true;
  }

  wake(): void {
    if (this.#isStopped) return;
    const key = `${this.#name}-${this.#number++}`;
    const nextUs = this.#host.now - Math.round(this.#meanUs * Math.log(1 - this.#harness.uniform(0, 1)));
    const request = { type: "put", key, value: "", bytes: this.#bytes } as const;
    this.#host.call(this.#target.host, request, ACKNOWLEDGEMENT_TIMEOUT_US, (result) => {
      const now = this.#host.now;
      if (result.type === "response" && result.response.outcome.type !== "error")
        this.acked.push({ key, us: now });
      this.#host.wakeAt(Math.max(now + 1, nextUs), this);
    });
  }
}

const ACKNOWLEDGEMENT_TIMEOUT_US = SECOND;
