/**
 * An address that keepalived moves between hosts. Each centre has its own view: where a line between two hosts is cut, both
 * have the address, and users of each side reach their own.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.js";
import { type Door, type DoorContext, type EntryShare, reaches } from "./door.js";
import { type Absence, steadyLossMs, steadyReturnMs } from "./rules/absence.js";
import type { HealthCheck, VrrpDoor } from "./rules/model.js";
import {
  priorityOf,
  skewMs,
  staleNeighbourMs,
  stepsDownUnheard,
  takeBackMs,
  takeOverMs,
} from "./rules/vrrp.js";

interface View {
  readonly centre: number;
  /** A belief for each host. */
  readonly hosts: readonly number[];
  /** Whether the users' routers know where the address is. */
  readonly heard: number;
  owner: number;
}

type Gone = Absence | "unanswered";

export class AddressOnOne implements Door {
  readonly #model: VrrpDoor;
  readonly #context: DoorContext;
  readonly #views: readonly View[];
  /** How each host went last. */
  readonly #gone: Gone[];

  constructor(model: VrrpDoor, context: DoorContext) {
    this.#model = model;
    this.#context = context;
    this.#gone = model.hosts.map(() => "dark");
    const { beliefs, core } = context;
    this.#views = core.model.topology.centres.map(({ id }) => {
      const hosts = model.hosts.map((_, host) => beliefs.add((sinceUs) => this.#turned(id, host, sinceUs)));
      return { centre: id, hosts, heard: beliefs.add((sinceUs) => this.#tell(sinceUs)), owner: 0 };
    });
  }

  takes(centre: number): boolean {
    return this.#model.hosts.some((host) => host.centre === centre);
  }

  from(centre: number): readonly EntryShare[] {
    const view = this.#views[centre];
    const owner = view && this.#model.hosts[view.owner];
    if (owner === undefined || !this.#context.beliefs.believes(view?.heard ?? 0)) return [];
    return this.#sees(centre, view?.owner ?? 0) ? [{ centre: owner.centre, share: 1 }] : [];
  }

  look(): void {
    const { hosts, check } = this.#model;
    const { beliefs } = this.#context;
    for (const [place, host] of hosts.entries()) {
      const answers = check === undefined || this.#context.answersFrom(host.centre);
      for (const view of this.#views) {
        const isSeen = this.#sees(view.centre, place);
        const index = view.hosts[place] ?? 0;
        if (isSeen && answers) beliefs.follow(index, true, () => this.#backUs(view, place));
        else {
          const gone = isSeen ? "unanswered" : this.#context.absenceOf(host);
          if (beliefs.isTrue(index)) this.#gone[place] = gone;
          beliefs.follow(index, false, () => this.#lostUs(view, place, gone));
        }
      }
    }
  }

  get words(): string {
    const owners = new Set(this.#views.map(({ owner }) => this.#model.hosts[owner]?.name));
    return `the address is at ${[...owners].join(" and ")}`;
  }

  #sees(centre: number, place: number): boolean {
    const host = this.#model.hosts[place];
    return host !== undefined && this.#context.isUp(host) && reaches(this.#context.core, centre, host.centre);
  }

  get #settings() {
    return { advertMs: this.#model.advertUs / MILLISECOND, version: 3 } as const;
  }

  #lostUs(view: View, place: number, gone: Gone): Micros {
    const { hosts, check } = this.#model;
    const next = hosts.findIndex((_, other) => other !== place && this.#sees(view.centre, other));
    const priority = priorityOf(Math.max(0, next));
    const draw = this.#draws(place);
    if (gone === "unanswered" && check !== undefined) {
      return (steadyLossMs(inMs(check), "killed", draw()) + skewMs(this.#settings, priority)) * MILLISECOND;
    }
    // Who ends in order says so with an advert of priority 0.
    if (gone === "stopped") return skewMs(this.#settings, priority) * MILLISECOND;
    return takeOverMs(this.#settings, priority, draw()) * MILLISECOND;
  }

  /** A host that was only cut off never stopped to be master; one that starts anew waits as a backup. */
  #backUs(view: View, place: number): Micros {
    const { check } = this.#model;
    const draw = this.#draws(place);
    const gone = this.#gone[place];
    if (gone === "cut" && place < view.owner) {
      if (stepsDownUnheard(priorityOf(view.owner), draw())) {
        this.#context.beliefs.suspend(view.heard, staleNeighbourMs(draw(), draw()) * MILLISECOND);
      }
      return 0;
    }
    const checkMs = gone === "unanswered" && check !== undefined ? steadyReturnMs(inMs(check), draw()) : 0;
    return (checkMs + takeBackMs(this.#settings, priorityOf(place), draw())) * MILLISECOND;
  }

  #draws(place: number) {
    return this.#context.drawsFor(this.#model.hosts[place]?.name ?? "");
  }

  #turned(centre: number, place: number, sinceUs: Micros): void {
    const view = this.#views[centre];
    if (view === undefined) return;
    const { beliefs } = this.#context;
    const isThere = (host: number): boolean => beliefs.believes(view.hosts[host] ?? 0);
    const first = this.#model.hosts.findIndex((_, host) => isThere(host));
    const stays = isThere(view.owner) && !this.#model.preempt && this.#gone[place] !== "cut";
    const owner = stays || first < 0 ? view.owner : first;
    if (owner === view.owner) return;
    view.owner = owner;
    this.#tell(sinceUs);
  }

  #tell(sinceUs: Micros): void {
    const atUs = this.#context.core.sim.now;
    this.#context.changed({ sinceUs, milestones: [{ stage: "door", atUs }] });
  }
}

/** A check's times as the rules have them. */
export function inMs({ everyUs, timeoutUs, failures, successes }: HealthCheck) {
  return { everyMs: everyUs / MILLISECOND, timeoutMs: timeoutUs / MILLISECOND, failures, successes };
}
