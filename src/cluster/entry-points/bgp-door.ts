/** An address that several hosts announce: the routers of each centre share connections out among the routes they have. */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import type { Topology } from "../../topology/topology.js";
import { type Door, type DoorContext, type EntryShare, reaches, sharesOf } from "./door.js";
import { type Absence, refuses, steadyLossMs, steadyReturnMs } from "./rules/absence.js";
import { errorWaitMs, routeBackMs, routeGoneMs } from "./rules/bgp.js";
import type { BgpDoor } from "./rules/model.js";
import { inMs } from "./vrrp-door.js";

type Gone = Absence | "unanswered";

export class AddressOnAll implements Door {
  readonly #model: BgpDoor;
  readonly #context: DoorContext;
  /** By centre: a belief for each host's route. */
  readonly #routes: readonly (readonly number[])[];
  /** By centre, then host: how far it is. */
  readonly #lengths: readonly (readonly number[])[];
  readonly #gone: Gone[];
  /** When the route of each belief went. */
  readonly #lostUs = new Map<number, Micros>();
  /** The last session of each belief that died of an error, and how long both sides wait for that. */
  readonly #errors = new Map<number, { readonly atUs: Micros; readonly waitMs: number }>();

  constructor(model: BgpDoor, context: DoorContext) {
    this.#model = model;
    this.#context = context;
    this.#gone = model.hosts.map(() => "dark");
    const { topology } = context.core.model;
    this.#routes = topology.centres.map(() =>
      model.hosts.map((_, place) => {
        const index: number = context.beliefs.add((sinceUs) => this.#turned(index, place, sinceUs));
        return index;
      }),
    );
    this.#lengths = topology.centres.map(({ id }) =>
      model.hosts.map(({ centre }) => (model.paths === "equal" ? 0 : distance(topology, id, centre))),
    );
  }

  takes(centre: number): boolean {
    return this.#model.hosts.some((host) => host.centre === centre);
  }

  from(centre: number): readonly EntryShare[] {
    const { hosts } = this.#model;
    const lengths = this.#lengths[centre] ?? [];
    const routes = this.#routes[centre] ?? [];
    const known = hosts.flatMap((_, place) =>
      this.#context.beliefs.believes(routes[place] ?? 0) ? [place] : [],
    );
    const shortest = Math.min(...known.map((place) => lengths[place] ?? 0));
    const used = known.filter((place) => lengths[place] === shortest);
    const there = used.filter((place) => this.#sees(centre, place));
    return sharesOf(
      there.map((place) => hosts[place]?.centre ?? -1),
      used.length,
    );
  }

  look(): void {
    const { hosts, check } = this.#model;
    const { beliefs } = this.#context;
    for (const [place, host] of hosts.entries()) {
      const answers = check === undefined || this.#context.answersFrom(host.centre);
      for (const [centre, routes] of this.#routes.entries()) {
        const index = routes[place] ?? 0;
        const isSeen = this.#sees(centre, place);
        if (isSeen && answers) beliefs.follow(index, true, () => this.#backUs(index, place));
        else {
          const gone = isSeen ? "unanswered" : this.#context.absenceOf(host);
          if (beliefs.isTrue(index)) this.#gone[place] = gone;
          beliefs.follow(index, false, () => this.#goneUs(place, gone));
        }
      }
    }
  }

  get words(): string {
    const announced = this.#model.hosts.filter((_, place) =>
      this.#routes.some((routes) => this.#context.beliefs.believes(routes[place] ?? 0)),
    );
    return `routes to ${announced.map(({ name }) => name).join(", ") || "nowhere"}`;
  }

  #sees(centre: number, place: number): boolean {
    const host = this.#model.hosts[place];
    return host !== undefined && this.#context.isUp(host) && reaches(this.#context.core, centre, host.centre);
  }

  #goneUs(place: number, gone: Gone): Micros {
    const { holdUs, bfd, check, hosts } = this.#model;
    const draw = this.#draws(place);
    if (gone === "unanswered") {
      return check === undefined ? 0 : steadyLossMs(inMs(check), "killed", draw()) * MILLISECOND;
    }
    const settings = {
      holdMs: holdUs / MILLISECOND,
      otherSessions: hosts.length - 1,
      ...(bfd && { bfd: { intervalMs: bfd.intervalUs / MILLISECOND, multiplier: bfd.multiplier } }),
    };
    return routeGoneMs(settings, gone, draw) * MILLISECOND;
  }

  #backUs(index: number, place: number): Micros {
    const { check } = this.#model;
    const draw = this.#draws(place);
    const gone = this.#gone[place] ?? "dark";
    if (gone === "unanswered") {
      return check === undefined ? 0 : steadyReturnMs(inMs(check), draw()) * MILLISECOND;
    }
    const lostUs = this.#context.core.sim.now - (this.#lostUs.get(index) ?? 0);
    return routeBackMs(lostUs / MILLISECOND, gone, draw, this.#errors.get(index)?.waitMs) * MILLISECOND;
  }

  #draws(place: number) {
    return this.#context.drawsFor(this.#model.hosts[place]?.name ?? "");
  }

  #turned(index: number, place: number, sinceUs: Micros): void {
    const atUs = this.#context.core.sim.now;
    if (!this.#context.beliefs.believes(index)) {
      this.#lostUs.set(index, atUs);
      const gone = this.#gone[place] ?? "dark";
      if (gone !== "unanswered" && !refuses(gone)) {
        const before = this.#errors.get(index);
        const waitMs = errorWaitMs(before?.waitMs, (atUs - (before?.atUs ?? 0)) / MILLISECOND);
        this.#errors.set(index, { atUs, waitMs });
      }
    }
    this.#context.changed({ sinceUs, milestones: [{ stage: "door", atUs }] });
  }
}

/** 0: the same centre; 1: the same site; 2: another. */
export function distance({ centres }: Topology, a: number, b: number): number {
  if (a === b) return 0;
  return centres[a]?.site === centres[b]?.site ? 1 : 2;
}
