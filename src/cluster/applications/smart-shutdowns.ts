/**
 * Follows the primaries that step down by PostgreSQL's smart shutdown. Such a primary refuses new connections, also
 * those of its replicas, so it is out of office. Its open sessions still write, and the end of the partition does not
 * call the shutdown off. These writes are stranded if another member takes over before it is back in office.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Member, Members } from "./members.ts";

interface Shutdown {
  primary: Member;
  readonly centre: number;
  readonly fromUs: Micros;
  untilUs: Micros;
  writes: "none" | "unreplicated" | "kept" | "stranded";
}

export class SmartShutdowns {
  readonly #core: ClusterCore;
  readonly #members: Members;
  readonly #sessionsUs: Micros;
  readonly #all: Shutdown[] = [];

  constructor(core: ClusterCore, members: Members, sessionsUs: Micros) {
    this.#core = core;
    this.#members = members;
    this.#sessionsUs = sessionsUs;
  }

  get nextUs(): Micros {
    return Math.min(...this.#ongoing.map(({ untilUs }) => untilUs));
  }

  get strandedPeriods(): { fromUs: Micros; untilUs: Micros | null; centre: number; isSmartShutdown: true }[] {
    const { now } = this.#core.sim;
    return this.#all
      .filter(({ writes }) => writes === "stranded")
      .map(({ fromUs, untilUs, centre }) => ({
        fromUs,
        untilUs: untilUs > now ? null : untilUs,
        centre,
        isSmartShutdown: true,
      }));
  }

  get #ongoing(): Shutdown[] {
    return this.#all.filter(({ untilUs }) => untilUs > this.#core.sim.now);
  }

  isShuttingDown(member: Member): boolean {
    return this.#ongoing.some(({ primary }) => primary === member);
  }

  begin(primary: Member, canWrite: boolean): void {
    const { now } = this.#core.sim;
    const centre = this.#members.homeOf(primary);
    this.#all.push({
      primary,
      centre,
      fromUs: now,
      untilUs: now + this.#sessionsUs,
      writes: canWrite ? "unreplicated" : "none",
    });
  }

  podReplaced(member: Member, orphan: Member): void {
    for (const one of this.#ongoing) if (one.primary === member) one.primary = orphan;
  }

  update(alive: readonly Member[], inOffice: Member | undefined): void {
    for (const one of this.#ongoing) if (!alive.includes(one.primary)) one.untilUs = this.#core.sim.now;
    if (inOffice === undefined) return;
    for (const one of this.#all.filter(({ writes }) => writes === "unreplicated")) {
      const holder = this.#members.oldSide.heirOf(one.primary) ?? one.primary;
      one.writes = inOffice === holder ? "kept" : "stranded";
    }
  }
}
