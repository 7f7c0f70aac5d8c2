/** Measures `writeLatencyMax`, which unlike `writeLatency` covers the time after a failure too. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { meanDurationUs } from "../network/rules/outcome.ts";
import type { Applications } from "./applications.ts";
import { type Commit, Commits } from "./commit.ts";

export class SlowestCommits {
  readonly #core: ClusterCore;
  readonly #applications: Applications;
  readonly #commits: Commits;
  readonly #longestUs = new Map<string, Micros>();
  #current: readonly Commit[] = [];
  #sinceUs: Micros = 0;

  constructor(core: ClusterCore, applications: Applications) {
    this.#core = core;
    this.#applications = applications;
    this.#commits = new Commits(core.network);
  }

  start(): void {
    this.#applications.onServing(() => this.#update());
    this.#applications.placed.onChange(() => this.#update());
    this.#update();
  }

  networkChanged(): void {
    this.#update();
  }

  /** The value of a store whose writes have not resumed is only a lower bound. */
  metrics(): Measurement[] {
    this.#update();
    this.#countCurrent();
    const { withPlaced: all, copies } = this.#applications;
    return [...new Set([...all, ...copies.all].map(({ model }) => model.name))].map((of) => {
      const instances = all.filter(({ model }) => model.name === of);
      const isStopped =
        (instances.length > 0 &&
          instances.every(
            ({ serving, plans }) =>
              serving.size === 0 || [...plans.values()].flat().some(({ kind }) => kind !== "confirmed"),
          )) ||
        copies.all.some(({ model, outage }) => model.name === of && outage !== undefined);
      const ms = (this.#longestUs.get(of) ?? 0) / MILLISECOND;
      return { ...measurement("writeLatencyMax", of, ms), ...(isStopped && { censored: true }) };
    });
  }

  #update(): void {
    const { now } = this.#core.sim;
    const { withPlaced: all, copies } = this.#applications;
    // A state between two changes at the same instant has delayed no write.
    if (now > Math.max(this.#sinceUs, this.#core.model.warmUpUs)) this.#countCurrent();
    this.#sinceUs = now;
    const ofPrimaries = all.flatMap(({ model, plans, primary }) =>
      [...plans].flatMap(([pod, plan]) => (pod === (primary ?? pod) ? { model, plan } : [])),
    );
    this.#current = [...ofPrimaries, ...copies.all].flatMap(({ model, plan }) =>
      plan ? this.#commits.of(model.name, plan) : [],
    );
  }

  #countCurrent(): void {
    for (const { of, confirmed } of this.#current)
      this.#longestUs.set(of, Math.max(this.#longestUs.get(of) ?? 0, meanDurationUs(confirmed)));
  }
}
