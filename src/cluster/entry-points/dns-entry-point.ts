/**
 * Models DNS failover, in which a name resolves to the nearest centre that passes its health checks.
 * Resolvers cache the record, and their copies expire at different times. After the record changes, users
 * therefore move to the new centre at a constant rate over one TTL. That movement is simulated in steps.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import { distance } from "./bgp-entry-point.js";
import type { CentreFraction, EntryPoint, EntryPointContext } from "./entry-point.js";
import { checkDetectionMs, checkRecoveryMs, checkTimingOf } from "./rules/host-failures.js";
import type { DnsEntryPointModel } from "./rules/model.js";

/** The number of steps in which users move to a changed DNS record during one TTL. */
const STEPS = 50;
/** Stands in for a centre id when the name does not resolve. */
const NOWHERE = -1;

interface UserGroup {
  /** The candidate centres, nearest first. */
  readonly preferred: readonly number[];
  /** The centre to which the name currently resolves. */
  answer: number;
  /**
   * `answerUs` is the time at which the DNS record last changed. `sinceUs` is the time of the failure or
   * recovery that caused the change.
   */
  answerUs: Micros;
  sinceUs: Micros;
  /** For each centre, the fraction of resolvers whose cached DNS record points to that centre. */
  cached: ReadonlyMap<number, number>;
  /** The number of steps until all resolvers have the current record. */
  stepsLeft: number;
}

export class DnsEntryPoint implements EntryPoint {
  readonly #model: DnsEntryPointModel;
  readonly #context: EntryPointContext;
  /**
   * For each centre, an index into `context.views`. That entry records whether the health checks currently
   * consider the centre healthy.
   */
  readonly #checks: ReadonlyMap<number, number>;
  readonly #users: readonly UserGroup[];
  readonly #step: () => void;
  #isStepScheduled = false;

  /** `step` must schedule a call to {@link advance} after the given delay. */
  constructor(model: DnsEntryPointModel, context: EntryPointContext, step: (afterUs: Micros) => void) {
    this.#model = model;
    this.#context = context;
    const { topology } = context.core.model;
    this.#checks = new Map(
      model.centres.map((centre) => [centre, context.views.add((sinceUs) => this.#updateRecords(sinceUs))]),
    );
    this.#users = topology.centres.map(({ id }) => {
      const preferred = [...model.centres].sort(
        (a, b) => distance(topology, id, a) - distance(topology, id, b) || a - b,
      );
      const answer = preferred[0] ?? NOWHERE;
      return { preferred, answer, answerUs: 0, sinceUs: 0, cached: new Map([[answer, 1]]), stepsLeft: 0 };
    });
    this.#step = () => step(Math.max(1, Math.round(model.ttlUs / STEPS)));
  }

  handles(): boolean {
    return true;
  }

  forward(centre: number): readonly CentreFraction[] {
    const cached = [...(this.#users[centre]?.cached ?? [])];
    return cached
      .filter(([to]) => to !== NOWHERE)
      .sort(([a], [b]) => a - b)
      .map(([to, fraction]) => ({ centre: to, fraction }));
  }

  refresh(): void {
    const { views, core } = this.#context;
    const check = checkTimingOf(this.#model.check);
    for (const [centre, index] of this.#checks) {
      const random = this.#context.randomFor(
        `${this.#model.name}/${core.model.topology.centres[centre]?.name}`,
      );
      const isHealthy = this.#context.hasBackendFrom(centre);
      views.setActual(index, isHealthy, () => {
        if (isHealthy) return checkRecoveryMs(check, random()) * MILLISECOND;
        return (
          checkDetectionMs(check, core.network.isCentrePowered(centre) ? "killed" : "powerLoss", random()) *
          MILLISECOND
        );
      });
    }
    // The name's authoritative servers may also have failed or recovered.
    this.#updateRecords(core.sim.now);
  }

  get description(): string {
    const { centres } = this.#context.core.model.topology;
    const answers = new Set(this.#users.map(({ answer }) => centres[answer]?.name ?? "nowhere"));
    return `leads to ${[...answers].join(", ")}`;
  }

  /** Performs one step, in which some resolvers' cached records expire and are fetched again. */
  advance(): void {
    this.#isStepScheduled = false;
    const now = this.#context.core.sim.now;
    let latest: UserGroup | undefined;
    for (const users of this.#users) {
      if (users.stepsLeft === 0) continue;
      const part = 1 / users.stepsLeft--;
      users.cached = movedTo(users.cached, users.answer, () => part);
      if (latest === undefined || users.answerUs > latest.answerUs) latest = users;
    }
    if (latest === undefined) return;
    this.#scheduleStep();
    this.#context.changed({
      sinceUs: latest.sinceUs,
      milestones: [
        { stage: "checks", atUs: latest.answerUs },
        { stage: "name", atUs: now },
      ],
    });
  }

  /** Updates the record for each group of users from the current health check results. */
  #updateRecords(sinceUs: Micros): void {
    const { views, core } = this.#context;
    const isServerUp = this.#model.hosts.every((host) => this.#context.isUp(host));
    const isHealthy = (centre: number): boolean => views.isObservedUp(this.#checks.get(centre) ?? 0);
    for (const users of this.#users) {
      // If all centres fail their checks, DNS fails open and returns the nearest one.
      const best = users.preferred.find(isHealthy) ?? users.preferred[0] ?? NOWHERE;
      const answer = isServerUp ? best : NOWHERE;
      if (answer === users.answer) continue;
      Object.assign(users, { answer, answerUs: core.sim.now, sinceUs, stepsLeft: STEPS });
      // Resolvers that have no cached record keep querying, so they get the new record immediately.
      users.cached = movedTo(users.cached, answer, (from) =>
        from === NOWHERE || this.#model.ttlUs === 0 ? 1 : 0,
      );
    }
    this.#scheduleStep();
  }

  #scheduleStep(): void {
    if (this.#isStepScheduled || this.#users.every(({ stepsLeft }) => stepsLeft === 0)) return;
    this.#isStepScheduled = true;
    this.#step();
  }
}

/**
 * Returns the resolvers' cached DNS answers after some of them have expired. Of the resolvers that point to
 * another centre `from`, the fraction `part(from)` switches to the centre `answer`.
 */
function movedTo(
  cached: ReadonlyMap<number, number>,
  answer: number,
  part: (from: number) => number,
): ReadonlyMap<number, number> {
  const after = new Map<number, number>();
  let others = 0;
  for (const [from, fraction] of cached) {
    const moving = from === answer ? 1 : part(from);
    if (moving === 1) continue;
    after.set(from, fraction * (1 - moving));
    others += fraction * (1 - moving);
  }
  if (others < 1) after.set(answer, 1 - others);
  return after;
}
