/**
 * A name that leads to the nearest centre that is found well. Users' resolvers hold an answer until its time is over, each
 * since another moment: after a change they move evenly over the time to live, which is played in steps.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import { distance } from "./bgp-door.js";
import type { Door, DoorContext, EntryShare } from "./door.js";
import { steadyLossMs, steadyReturnMs } from "./rules/absence.js";
import type { NameDoor } from "./rules/model.js";
import { inMs } from "./vrrp-door.js";

/** Steps in which the resolvers move. */
const STEPS = 50;
/** Where resolvers are that have no answer. */
const NOWHERE = -1;

interface Users {
  /** Centres, nearest first. */
  readonly preferred: readonly number[];
  /** What the name leads to now. */
  answer: number;
  /** Since when, and the moment since which what it follows was true. */
  answerUs: Micros;
  sinceUs: Micros;
  /** Share of the resolvers by what they hold. */
  held: ReadonlyMap<number, number>;
  /** Steps until all of them hold the answer. */
  left: number;
}

export class ByName implements Door {
  readonly #model: NameDoor;
  readonly #context: DoorContext;
  /** By centre. */
  readonly #checks: ReadonlyMap<number, number>;
  readonly #users: readonly Users[];
  readonly #step: () => void;
  #isMoving = false;

  /** `step`: asks for {@link move} after a part of the time to live. */
  constructor(model: NameDoor, context: DoorContext, step: (afterUs: Micros) => void) {
    this.#model = model;
    this.#context = context;
    const { topology } = context.core.model;
    this.#checks = new Map(
      model.centres.map((centre) => [centre, context.beliefs.add((sinceUs) => this.#answer(sinceUs))]),
    );
    this.#users = topology.centres.map(({ id }) => {
      const preferred = [...model.centres].sort(
        (a, b) => distance(topology, id, a) - distance(topology, id, b) || a - b,
      );
      const answer = preferred[0] ?? NOWHERE;
      return { preferred, answer, answerUs: 0, sinceUs: 0, held: new Map([[answer, 1]]), left: 0 };
    });
    this.#step = () => step(Math.max(1, Math.round(model.ttlUs / STEPS)));
  }

  takes(): boolean {
    return true;
  }

  from(centre: number): readonly EntryShare[] {
    const held = [...(this.#users[centre]?.held ?? [])];
    return held
      .filter(([to]) => to !== NOWHERE)
      .sort(([a], [b]) => a - b)
      .map(([to, share]) => ({ centre: to, share }));
  }

  look(): void {
    const { beliefs, core } = this.#context;
    const check = inMs(this.#model.check);
    for (const [centre, index] of this.#checks) {
      const draw = this.#context.drawsFor(`${this.#model.name}/${core.model.topology.centres[centre]?.name}`);
      const isWell = this.#context.answersFrom(centre);
      beliefs.follow(index, isWell, () => {
        if (isWell) return steadyReturnMs(check, draw()) * MILLISECOND;
        return (
          steadyLossMs(check, core.network.isCentrePowered(centre) ? "killed" : "dark", draw()) * MILLISECOND
        );
      });
    }
    // The servers that answer for the name may be gone or back.
    this.#answer(core.sim.now);
  }

  get words(): string {
    const { centres } = this.#context.core.model.topology;
    const answers = new Set(this.#users.map(({ answer }) => centres[answer]?.name ?? "nowhere"));
    return `leads to ${[...answers].join(", ")}`;
  }

  /** A part of the resolvers asks again. */
  move(): void {
    this.#isMoving = false;
    const now = this.#context.core.sim.now;
    let latest: Users | undefined;
    for (const users of this.#users) {
      if (users.left === 0) continue;
      const part = 1 / users.left--;
      users.held = movedTo(users.held, users.answer, () => part);
      if (latest === undefined || users.answerUs > latest.answerUs) latest = users;
    }
    if (latest === undefined) return;
    this.#go();
    this.#context.changed({
      sinceUs: latest.sinceUs,
      milestones: [
        { stage: "checks", atUs: latest.answerUs },
        { stage: "name", atUs: now },
      ],
    });
  }

  /** What the name leads to, after a change of what is believed. */
  #answer(sinceUs: Micros): void {
    const { beliefs, core } = this.#context;
    const answers = this.#model.hosts.every((host) => this.#context.isUp(host));
    const isWell = (centre: number): boolean => beliefs.believes(this.#checks.get(centre) ?? 0);
    for (const users of this.#users) {
      // Where all are found dead, the checks are taken to be wrong.
      const best = users.preferred.find(isWell) ?? users.preferred[0] ?? NOWHERE;
      const answer = answers ? best : NOWHERE;
      if (answer === users.answer) continue;
      Object.assign(users, { answer, answerUs: core.sim.now, sinceUs, left: STEPS });
      // Those without an answer ask all the time.
      users.held = movedTo(users.held, answer, (from) =>
        from === NOWHERE || this.#model.ttlUs === 0 ? 1 : 0,
      );
    }
    this.#go();
  }

  #go(): void {
    if (this.#isMoving || this.#users.every(({ left }) => left === 0)) return;
    this.#isMoving = true;
    this.#step();
  }
}

/** Of each group that holds another answer, a part goes over to `answer`. */
function movedTo(
  held: ReadonlyMap<number, number>,
  answer: number,
  part: (from: number) => number,
): ReadonlyMap<number, number> {
  const after = new Map<number, number>();
  let others = 0;
  for (const [from, share] of held) {
    const going = from === answer ? 1 : part(from);
    if (going === 1) continue;
    after.set(from, share * (1 - going));
    others += share * (1 - going);
  }
  if (others < 1) after.set(answer, 1 - others);
  return after;
}
