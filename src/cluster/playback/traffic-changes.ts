/** Records the success rate of each Service, and at which centres user requests enter and fail. */
import type { RecordedService, TrafficState } from "../../base/playback/recording.ts";
import type { ClusterCore } from "../core.ts";
import type { Load } from "../load/load.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { ChangeWriter, type RecordingClock, rounded } from "./change-writer.ts";

/** In requests per second. The lists have an entry for each centre. */
interface Flow {
  sent: number;
  failed: number;
  readonly entering: number[];
  readonly failing: number[];
}

export class TrafficChanges {
  readonly list: readonly RecordedService[];
  readonly successRates: ChangeWriter<number>;
  readonly totals: ChangeWriter<TrafficState>;
  readonly #traffic: Traffic;
  readonly #network: ClusterCore["network"];
  readonly #centreCount: number;
  /** The index in `list` and the latest flow of each Service, by its id. */
  readonly #services: ReadonlyMap<number, { readonly index: number; flow: Flow }>;
  readonly #total: Flow;
  /** Whether the request paths may have changed since the last step of the load model. */
  #havePathsChanged = true;

  constructor(
    clock: RecordingClock,
    { model, store, network }: ClusterCore,
    traffic: Traffic,
    load: Load | undefined,
  ) {
    this.#traffic = traffic;
    this.#network = network;
    this.#centreCount = model.topology.centres.length;
    this.#total = this.#noFlow();
    this.#services = new Map(traffic.services.map((id, index) => [id, { index, flow: this.#noFlow() }]));
    this.list = traffic.services.map((id) => {
      const { namespace, name } = store.service(id);
      return { name: `service/${namespace}/${name}`, workloads: traffic.requests.workloadsOf(id) };
    });
    this.successRates = new ChangeWriter(clock, 1);
    this.totals = new ChangeWriter(clock, stateOf(this.#total));
    if (load === undefined) {
      traffic.onSuccessRate((service) => this.#recordFlows([service]));
      // Users can move to another centre although no success rate changes.
      traffic.onPathsChanged((service) => {
        if (service === undefined) this.#recordFlows(this.#services.keys());
      });
    } else {
      traffic.onPathsChanged(() => {
        this.#havePathsChanged = true;
      });
      load.onStep(() => this.#recordStep(load));
    }
  }

  start(): void {
    this.#recordFlows(this.#services.keys());
  }

  #recordFlows(services: Iterable<number>): void {
    for (const service of services)
      this.#recordFlow(service, this.#traffic.ratePerSecond(service), this.#traffic.successRate(service));
    this.totals.set(0, stateOf(this.#total));
  }

  /** Most steps change no rate by enough to show, and are skipped. */
  #recordStep(load: Load): void {
    let hasChanged = false;
    for (const { service, offered, successRate } of load.services) {
      const { sent = 0, failed = 0 } = this.#services.get(service)?.flow ?? {};
      const change = Math.max(Math.abs(offered - sent), Math.abs(offered * (1 - successRate) - failed));
      if (!this.#havePathsChanged && change <= STEP_CHANGE_MIN * sent) continue;
      this.#recordFlow(service, offered, successRate);
      hasChanged = true;
    }
    this.#havePathsChanged = false;
    if (hasChanged) this.totals.set(0, stateOf(this.#total));
  }

  #recordFlow(service: number, sent: number, successRate: number): void {
    const recorded = this.#services.get(service);
    if (recorded === undefined) return;
    const isIdle = this.#traffic.ratePerSecond(service) === 0;
    this.successRates.set(recorded.index, isIdle ? 1 : roundedFraction(successRate));
    add(this.#total, recorded.flow, -1);
    recorded.flow = isIdle ? this.#noFlow() : this.#flowOf(service, sent, successRate);
    add(this.#total, recorded.flow, 1);
  }

  /**
   * The request paths tell how many requests can succeed at each centre. With a load model, overload and retries
   * change the success rate further, and that difference is spread over the centres in proportion.
   */
  #flowOf(service: number, sent: number, successRate: number): Flow {
    const traffic = this.#traffic;
    const flow = { ...this.#noFlow(), sent, failed: sent * (1 - successRate) };
    const pathRate = traffic.successRate(service);
    const scale = pathRate === 0 ? 0 : successRate / pathRate;
    const enter = (centre: number, rate: number, succeeding: number): void => {
      flow.entering[centre] = (flow.entering[centre] ?? 0) + rate;
      flow.failing[centre] = (flow.failing[centre] ?? 0) + rate * Math.max(0, 1 - succeeding);
    };
    for (const [home, configured] of traffic.ratesOf(service).entries()) {
      if (configured === 0) continue;
      const rate = (configured * sent) / traffic.ratePerSecond(service);
      let lost = 1;
      for (const { centre, fraction, slowPaths } of traffic.entriesOf(home, service)) {
        const delivered = this.#network.hops.deliveredOver(slowPaths);
        enter(centre, rate * fraction, scale * delivered * traffic.successRateAt(service, centre));
        lost -= fraction;
      }
      if (lost < FRACTION_MIN) continue;
      for (const loss of traffic.clients.entryLossesOf(home, service))
        if ("centre" in loss && loss.centre >= 0) enter(loss.centre, rate * loss.fraction, 0);
    }
    return flow;
  }

  #noFlow(): Flow {
    const zeros = (): number[] => new Array<number>(this.#centreCount).fill(0);
    return { sent: 0, failed: 0, entering: zeros(), failing: zeros() };
  }
}

/** A smaller fraction is a rounding error. */
const FRACTION_MIN = 1e-9;
/** As a fraction of the request rate. It is less than the precision of the recorded fractions. */
const STEP_CHANGE_MIN = 4e-4;

function add(total: Flow, flow: Flow, sign: 1 | -1): void {
  total.sent += sign * flow.sent;
  total.failed += sign * flow.failed;
  for (const [centre, rate] of flow.entering.entries()) {
    total.entering[centre] = (total.entering[centre] ?? 0) + sign * rate;
    total.failing[centre] = (total.failing[centre] ?? 0) + sign * (flow.failing[centre] ?? 0);
  }
}

function stateOf({ sent, failed, entering, failing }: Flow): TrafficState {
  const isIdle = sent < FRACTION_MIN;
  const fractionOf = (rate: number): number => (isIdle ? 0 : roundedFraction(rate / sent));
  return {
    requestsPerSecond: isIdle ? 0 : rounded(sent, 3),
    entering: entering.map(fractionOf),
    failing: failing.map(fractionOf),
    failed: fractionOf(failed),
  };
}

function roundedFraction(fraction: number): number {
  return Math.max(0, Math.min(1, Math.round(1_000 * fraction) / 1_000));
}
