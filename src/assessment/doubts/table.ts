/**
 * The table of doubts. A doubt is a simplification (../simplifications/table.ts) whose worse reading a scenario can express.
 *
 * Each row finds its doubts in the compiled scenario, and gives each the fields that turn the scenario into its worse reading.
 * search.ts simulates that reading, so that the doubt gives a WARN only if it can change the result.
 *
 * For example, the model lets users wait for a slow response unless their traffic has a `timeout`. If a scenario has a `slow`
 * failure and traffic without one, the row `slowRequests` finds one doubt. Its fields give that traffic `timeout: 1s`.
 *
 * To add a row, give it the name of its simplification, and add a case to test/assessment/doubts/search.slow.test.ts.
 */

import { present } from "../../base/assert.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { Model } from "../../cluster/model/model.ts";
import { simplificationFactsOf, WRITE_BYTES_MIN } from "../../outages/simplification-facts.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { keptBackupReadings, protectedBackupReadings } from "./backup-readings.ts";
import { dependencyReadings } from "./dependency-readings.ts";
import { includedTtlReadings, skippedEntryPointReadings } from "./entry-readings.ts";
import { missingLoadBalancerReadings, missingObjectReadings } from "./input-readings.ts";
import type { DoubtReading, DoubtRow } from "./row.ts";
import {
  deletedPrimaryReadings,
  keptLogReadings,
  LATE_LINKS,
  laggingReplicaReadings,
  launchedNodesReadings,
  lostAutoscalerReadings,
  proxyTimeoutReadings,
  SHORT_TIMEOUT,
  SMART_SHUTDOWN,
  slowRequestsReadings,
  storeSettingReadings,
  unfencedReturnReadings,
} from "./setting-readings.ts";

export interface Doubt extends DoubtReading {
  readonly name: SimplificationName;
}

export const DOUBTS: Readonly<Partial<Record<SimplificationName, DoubtRow>>> = {
  unlistedCall: {
    reading: "Every request needs the call, or a proxy's share of them.",
    assumed: "requests need no call that is not listed",
    statedIn: "workload.calls",
    find: dependencyReadings("unlistedCall"),
  },
  hungConnections: {
    reading: "Every call uses a kept connection.",
    assumed: "gRPC clients drop their connections to a lost pod",
    statedIn: "workload.calls.*.keepAliveFraction",
    find: dependencyReadings("hungConnections"),
  },
  singleNode: {
    reading: "Requests, or all clients of the API, need that node.",
    assumed: "the address of a lost node keeps working",
    find: dependencyReadings("singleNode"),
  },
  singleZone: {
    reading: "Requests need that zone, or every zone if it is not named.",
    assumed: "gateways and load balancers outlast their zone",
    find: dependencyReadings("singleZone"),
  },
  lostAddOn: {
    reading: "Requests need its Service.",
    assumed: "requests need no add-on",
    find: dependencyReadings("lostAddOn"),
  },
  missingObject: {
    reading: "The pods that need it never start in that cluster.",
    assumed: "each cluster has the objects that its pods need",
    find: missingObjectReadings,
  },
  missingLoadBalancer: {
    reading: "It is an entry point with its provider's defaults.",
    assumed: "the cloud load balancer follows its targets without delay",
    canRelieve: true,
    statedIn: "network.entryPoints.*.kind",
    find: missingLoadBalancerReadings,
  },
  skippedEntryPoint: {
    reading: "The name resolves only to the centres that have that entry point.",
    assumed: "DNS can send users to a centre that lacks the next entry point",
    canRelieve: true,
    find: skippedEntryPointReadings,
  },
  includedTtl: {
    reading: "The TTL follows the step.",
    assumed: "the time to shift the traffic includes the TTL",
    canRelieve: true,
    statedIn: "network.entryPoints.*.stepsIncludeTtl",
    find: includedTtlReadings,
  },
  storeSetting: {
    reading: "Every request or write depends on the setting, if a serving rule can express it.",
    assumed: "the settings of stores that are not simulated do no harm",
    canRelieve: true,
    isEachAlone: true,
    statedIn: "applications.rules.*",
    find: storeSettingReadings,
  },
  launchedNodes: {
    reading: "The provider is down until the run ends.",
    assumed: "the provider launches nodes during an outage",
    canRelieve: true,
    statedIn: "providerOutage",
    find: launchedNodesReadings,
  },
  lostAutoscaler: {
    reading: "No new node joins.",
    assumed: "a node autoscaler works without its pods",
    canRelieve: true,
    find: lostAutoscalerReadings,
  },
  slowRequests: {
    reading: `Users give up after ${SHORT_TIMEOUT}.`,
    assumed: "users wait for a slow response",
    canRelieve: true,
    statedIn: "workload.traffic.*.timeout",
    find: slowRequestsReadings,
  },
  proxyTimeout: {
    reading: "The callers have that timeout.",
    assumed: "no proxy ends a slow request",
    canRelieve: true,
    find: proxyTimeoutReadings,
  },
  laggingReplica: {
    reading: `Each write has ${WRITE_BYTES_MIN} bytes.`,
    assumed: "Patroni promotes a replica whatever its lag",
    canRelieve: true,
    statedIn: "data.*.writeSize",
    find: laggingReplicaReadings,
  },
  keptLog: {
    reading: "The member copies the whole store.",
    assumed: "a primary keeps its log for the members that are away",
    canRelieve: true,
    statedIn: "data.*.rewind",
    find: keptLogReadings,
  },
  keptBackup: {
    reading: "Only the newest backup is kept.",
    assumed: "a backup without a retention is kept long enough",
    statedIn: "data.*.backup.*.retention",
    find: keptBackupReadings,
  },
  protectedBackup: {
    reading: "It is destroyed with the data.",
    assumed: "a backup is protected unless it says otherwise",
    statedIn: "data.*.backup.*.protected",
    find: protectedBackupReadings,
  },
  deletedPrimary: {
    reading: `The primary refuses new connections for ${SMART_SHUTDOWN}, or for its grace period.`,
    assumed: "a deleted primary hands over at once",
    canRelieve: true,
    find: deletedPrimaryReadings,
  },
  unfencedReturn: {
    reading: `The links return ${LATE_LINKS} after the power.`,
    assumed: "a site's links return together with its power",
    canRelieve: true,
    statedIn: "linksAfterPower",
    find: unfencedReturnReadings,
  },
};

/** Returns the doubts about a scenario in the order of the table, apart from those of the rows that it accepts. */
export function doubtsAbout(spec: ScenarioSpec, model: Model): Doubt[] {
  const facts = simplificationFactsOf(model);
  const names = Object.keys(DOUBTS) as SimplificationName[];
  return names
    .filter((name) => !facts.accepted.includes(name))
    .flatMap((name) => {
      const readings = doubtRowOf(name).find({ spec, model, facts });
      return readings.map((reading) => ({ name, ...reading }));
    });
}

export function doubtRowOf(name: SimplificationName): DoubtRow {
  return present(DOUBTS[name], "a doubt has a row");
}
