/** Turns a recording into scenario files, and observes the network of the simulated cluster. */
import { present } from "../../../src/base/assert.ts";
import { MILLISECOND, type Micros } from "../../../src/base/units/time.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { UnusableFile } from "../etcd/fields.ts";
import type { RecordedRouting, Recording, Trial } from "./recording.ts";

const SAMPLES = 200;
/** Longer than TCP's back-off after a rerouting, and than the routers need to use a repaired link. */
const PAUSE_MS = 200_000;
/** Linux's longest retransmission timeout, with the slack of its timers. */
const BACK_OFF_MAX_MS = 130_000;
/** The time for etcd to catch up, and for measuring its latency afterwards. */
const RECOVERED_MS = 10_000;

/** Returns the time from each of 200 failures until both directions are rerouted. It is Infinity if they never are. */
export function reroutingTimesMs(recording: Recording, link: Trial["link"]): number[] {
  const { routing, carrier } = recording;
  const downMs = (routing?.timeoutMs ?? 0) + PAUSE_MS;
  const everyMs = downMs + PAUSE_MS;
  const failure = { every: text(everyMs), count: SAMPLES, for: text(downMs), carrier };
  const endMs = (SAMPLES + 1) * everyMs;
  const { sim, network } = clusterOf(recording, link, routing && protocolOf(routing), failure, endMs);
  const [a, b] = endsOf(recording, link);
  const timesMs = Array.from({ length: SAMPLES }, () => Infinity);
  network.onChange(() => {
    const nowMs = sim.now / MILLISECOND;
    const [nth, sinceMs] = [Math.floor(nowMs / everyMs) - 1, nowMs % everyMs];
    if (sinceMs < downMs && !network.isCut(a, b) && !network.isCut(b, a))
      timesMs[nth] = Math.min(timesMs[nth] ?? Infinity, sinceMs);
  });
  sim.run(endMs * MILLISECOND);
  return timesMs;
}

/** Returns a started cluster in which the trial's link fails at `cutMs`, and is rerouted when the real one was. */
export function clusterOfTrial(recording: Recording, trial: Trial, cutMs: number): Cluster {
  const { link, reroutedMs } = trial;
  const repairedAtMs = repairMs(trial);
  const routing = recording.routing && { convergence: text(reroutedMs ?? 2 * repairedAtMs) };
  const failure = { at: text(cutMs), for: text(repairedAtMs) };
  return clusterOf(recording, link, routing, failure, cutMs + trialLengthMs(trial));
}

/**
 * The time from the cut until the simulated repair. The recorder repaired a rerouted link once TCP and etcd had recovered.
 * They may do so one retransmission later in the simulation, so its repair waits for that too.
 */
export function repairMs({ reroutedMs, repairedAtMs }: Trial): number {
  if (reroutedMs === null) return repairedAtMs;
  return Math.max(
    repairedAtMs,
    reroutedMs + Math.min(Math.ceil(1.1 * reroutedMs), BACK_OFF_MAX_MS) + RECOVERED_MS,
  );
}

/** The time from the cut until traffic has used the repaired link for some seconds. */
export function trialLengthMs(trial: Trial): number {
  return repairMs(trial) + (trial.reroutedMs ?? trial.repairedAtMs) + 10_000;
}

/** Returns for how long the trial's link interrupts the cluster's connections, such as those of requests and watches. */
export function connectionGapMs(recording: Recording, trial: Trial): number {
  const cutMs = 1000;
  const { sim, network } = clusterOfTrial(recording, trial, cutMs);
  let [resumedUs, wasConnected]: [Micros, boolean] = [Infinity, true];
  sim.observe(() => {
    const isConnected = network.connected(...endsOf(recording, trial.link));
    if (isConnected && !wasConnected) resumedUs = sim.now;
    wasConnected = isConnected;
  });
  sim.run((cutMs + trialLengthMs(trial)) * MILLISECOND);
  return resumedUs / MILLISECOND - cutMs;
}

export function endsOf({ centres }: Recording, [from, to]: Trial["link"]): [number, number] {
  return [centres.indexOf(from), centres.indexOf(to)];
}

function protocolOf({ protocol, intervalMs, timeoutMs, bfd }: RecordedRouting): object {
  const [interval, timeout] = [text(intervalMs), text(timeoutMs)];
  return {
    protocol,
    ...(protocol === "ospf" ? { hello: interval, dead: timeout } : { keepalive: interval, hold: timeout }),
    ...(bfd && { bfd: { interval: text(bfd.intervalMs), multiplier: bfd.multiplier } }),
  };
}

function clusterOf(
  { name, centres, links }: Recording,
  between: Trial["link"],
  routing: object | undefined,
  failure: object,
  horizonMs: number,
): Cluster {
  const spec = {
    horizon: text(horizonMs),
    warmUp: "0s",
    controlPlane: { managed: true },
    topology: {
      sites: [{ name: "site", centres: centres.map((centre) => ({ name: centre })) }],
      links: links.map((link) => ({ between: link.between, oneWay: text(link.oneWayMs) })),
      routing,
    },
    failures: [{ kind: "linkDown", scope: { between }, ...failure }],
  };
  const file = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "routed" }, spec };
  const files = withTexts(NO_FILES, ".", [{ path: "scenario.yaml", text: JSON.stringify(file) }]);
  const { compiled, problems } = loadScenario("scenario.yaml", files);
  if (compiled === undefined) throw new UnusableFile(problems.list().map(formatProblem));
  const policy = present(compiled.policies[0], "a scenario has a policy");
  const cluster = new Cluster(compiled.model, policy, registryWith(), new RandomStreams(name), {});
  cluster.start();
  return cluster;
}

function text(ms: number): string {
  return `${Math.round(ms * MILLISECOND)}us`;
}
