/** What must hold of users' requests, whatever stands before the pods. */
import { assert } from "../../base/assert.js";
import type { PodRecord } from "../store/records.js";
import type { Watched } from "./watched.js";

/** Sums of shares are of real numbers. */
const SLACK = 1e-9;

export class UserRules {
  readonly #watched: Watched;
  /** A pod that served each service when somebody last looked. */
  readonly #servers = new Map<number, PodRecord>();

  constructor(watched: Watched) {
    this.#watched = watched;
  }

  check(): void {
    const { parts, model } = this.#watched;
    if (parts?.traffic === undefined) return;
    const { traffic, network } = parts;
    const standby = model.network.standby ?? [];
    // Of a second cluster nothing is known but that it answers.
    let answersElsewhere = false;
    for (const { id, name } of model.topology.centres) {
      let sum = 0;
      for (const { centre, share } of traffic.entriesOf(id)) {
        assert(share >= 0 && network.isCentrePowered(centre), `users of ${name} enter where there is power`);
        sum += share;
        answersElsewhere ||= share > 0 && standby.includes(centre);
      }
      assert(sum <= 1 + SLACK, `users of ${name} enter once`);
    }
    for (const service of traffic.services) {
      const share = traffic.share(service);
      assert(share >= 0 && share <= 1 + SLACK, `${share} of the requests are answered`);
      assert(share === 0 || answersElsewhere || this.#isServed(service), "who answers requests serves");
    }
  }

  #isServed(service: number): boolean {
    const { parts, store } = this.#watched;
    const serves = (pod: PodRecord | undefined): boolean =>
      pod !== undefined && parts?.kubelets.isServing(pod) === true;
    if (serves(this.#servers.get(service))) return true;
    for (const pod of store.livePods) {
      if (!pod.services.includes(service) || !serves(pod)) continue;
      this.#servers.set(service, pod);
      return true;
    }
    return false;
  }
}
