/** Compiles the replicas and the rule of a store outside the cluster. */

import type { Micros } from "../../base/units/time.ts";
import type { ReplicationModel } from "../../cluster/applications/rules/model.ts";
import type { PlacedStoreModel } from "../../cluster/applications/rules/places.ts";
import { mean, scaled } from "../../engine/variates.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Topology } from "../../topology/topology.ts";
import { APPLICATION_DEFAULTS } from "../defaults.ts";
import { durationUs, variateUs } from "../scalars.ts";
import type { PlacedStoreInput } from "../schema/placed-store.ts";
import { addProblem, addUnknown, type Place } from "../shape.ts";

/** Providers publish only the whole time of a failover. A partition that is shorter than this part causes none. */
const DETECTION_FRACTION = 0.1;

/** The caller has filled in the defaults of its product. */
export type PlacedStoreSettings = PlacedStoreInput & {
  readonly [Key in "election" | "failover"]: NonNullable<PlacedStoreInput[Key]>;
};

export function compilePlacedStore(
  name: string,
  input: PlacedStoreSettings,
  topology: Topology,
  place: Place,
  problems: Problems,
): PlacedStoreModel {
  const { centres, witness, election, failover, standby } = input;
  const known = topology.centres.map((one) => one.name);
  const idOf = (value: string, ...at: (string | number)[]): number => {
    if (!known.includes(value)) addUnknown(place, at, { what: "a centre", value, known }, problems);
    return known.indexOf(value);
  };
  checkSettings(input, place, problems);
  const failoverUs = variateUs(failover);
  const timeoutUs = Math.round(mean(failoverUs));
  return {
    name,
    centres: centres.map((one, index) => idOf(one, "centres", index)),
    witnesses: witness === undefined ? [] : [idOf(witness, "witness")],
    election,
    detectionUs: scaled(failoverUs, DETECTION_FRACTION),
    promotionUs: scaled(failoverUs, 1 - DETECTION_FRACTION),
    heartbeat: { timeoutUs },
    replication: replicationOf(input, timeoutUs),
    ...(standby && {
      standby: {
        centres: standby.centres.map((one, index) => idOf(one, "standby", "centres", index)),
        lagUs: durationUs(standby.lag),
      },
    }),
  };
}

function replicationOf(
  { centres, replication }: PlacedStoreSettings,
  usualTimeoutUs: Micros,
): ReplicationModel {
  const {
    mode = "semiSync",
    replicas = centres.length,
    timeout,
    lag = APPLICATION_DEFAULTS.lag,
  } = replication ?? {};
  const timeoutUs = timeout === undefined ? usualTimeoutUs : durationUs(timeout);
  return {
    confirmations: mode === "async" ? 0 : replicas,
    timeoutUs: mode === "semiSync" ? timeoutUs : Infinity,
    lagUs: durationUs(lag),
    promoteAsync: mode === "async",
  };
}

function checkSettings(
  { centres, witness, election, replication }: PlacedStoreSettings,
  place: Place,
  problems: Problems,
): void {
  const { mode, replicas, timeout } = replication ?? {};
  const reject = (at: string[], message: string, value: string | number): void =>
    addProblem(place, at, { message, value }, problems);
  if (witness !== undefined && election !== "quorum")
    reject(["witness"], "expected witness only with election: quorum", witness);
  if (timeout !== undefined && mode !== "semiSync")
    reject(["replication", "timeout"], "expected timeout only with mode: semiSync", timeout);
  if (replicas === undefined) return;
  if (mode === "async")
    reject(["replication", "replicas"], "expected replicas only with mode: sync or semiSync", replicas);
  else if (replicas >= centres.length)
    reject(
      ["replication", "replicas"],
      `expected at most ${centres.length - 1}, the number of replicas besides the primary`,
      replicas,
    );
}
