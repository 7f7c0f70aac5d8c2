/** Takes pods away from the clients that keep their connections open. */
import type { Trial } from "../../base/check/result.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { formatDuration, MINUTE } from "../../base/units/time.ts";
import { settlingUs } from "../../cluster/horizon/settling.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { mergedFields } from "../../scenario/init/part.ts";
import type { LongLivedClients } from "../long-lived-clients.ts";
import type { StartingPlacement } from "./placement.ts";
import { inTurn, type TimedTrial, trafficOf } from "./plans.ts";
import type { TrialSetup, TrialTarget } from "./setup.ts";
import type { Simulator, TrialRun } from "./simulator.ts";

/** A longer timeout is simulated as this one, because the run would take minutes and show nothing new. */
export const TIMEOUT_MAX_US = 60 * MINUTE;

export interface LongLivedTrial {
  readonly run: TrialRun;
  readonly timed: TimedTrial;
  readonly target: TrialTarget;
  readonly clients: LongLivedClients;
}

/** For each Service with such clients, fails the zone or node with most of its pods. */
export function longLivedTrials(
  setup: TrialSetup,
  simulator: Simulator,
  placement: StartingPlacement,
  all: readonly LongLivedClients[],
): LongLivedTrial[] {
  const exposed = all.flatMap((clients) => {
    const target = setup.targets.find(({ service }) => service === clients.service);
    // The drivers of a database or broker have heartbeats of their own.
    if (target === undefined || (target.application && clients.timeoutUs === undefined)) return [];
    const level = setup.zones.length > 1 && !staysInZone(setup, clients) ? "zone" : "node";
    const pods = target.backends.flatMap((workload) => placement.pods.get(workload) ?? []);
    const [place] =
      [...Map.groupBy(pods, (pod) => pod[level])].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
    return place === undefined ? [] : [{ clients, target, level, place }];
  });
  return [...Map.groupBy(exposed, ({ place }) => place)].flatMap(([place, own]) => {
    const trial: Trial = { kind: own[0]?.level === "zone" ? "zoneOutage" : "nodeFailure", target: place };
    const traffic = own.flatMap(({ clients }) => keepAliveTraffic(setup, clients));
    const fields = mergedFields(placement.fields, { workload: { traffic } });
    // The model of the setup has no such connections, so its time to settle does not cover their timeout.
    const horizon = formatDuration(setup.model.horizonUs);
    const minLengthUs = settlingUs(simulator.compile({ ...fields, horizon }), { targets: [] });
    const plan = inTurn(setup, { ...placement, fields }, [
      { trial, targets: own.map(({ target }) => target), minLengthUs },
    ]);
    const run = simulator.run(simulator.compile(plan.fields));
    return plan.trials.flatMap((timed) =>
      own.map(({ target, clients }) => ({ run, timed, target, clients })),
    );
  });
}

/** The clients of such a Service are lost together with their pods' zone, but survive the loss of a node. */
function staysInZone({ objects }: TrialSetup, { service }: LongLivedClients): boolean {
  const object = objects.get("Service")?.find((one) => subjectOf(one) === service);
  const routing = object?.kind === "Service" ? object.routing : undefined;
  return routing?.prefersZone === true || routing?.autoHints === true;
}

function keepAliveTraffic(setup: TrialSetup, { service, inCluster, timeoutUs }: LongLivedClients) {
  return trafficOf(setup, setup.zones)
    .filter((one) => one.service === qualifiedName(service))
    .map((one) => ({
      ...one,
      inCluster,
      keepAliveFraction: 1,
      ...(timeoutUs !== undefined && {
        deadConnectionTimeout: formatDuration(Math.min(timeoutUs, TIMEOUT_MAX_US)),
      }),
    }));
}
