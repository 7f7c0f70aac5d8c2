/**
 * A doubt is a simplification whose worse reading a scenario can express. The challenge simulates that reading
 * (assessment/doubts/search.ts), so the doubt qualifies a result only if it can change it.
 */

import { parseNamespacedName, withNamespace } from "../../base/metrics/subject.js";
import type { SimplificationName } from "../../base/simplification-names.js";
import { formatDuration, type Micros } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { Model } from "../../cluster/model/model.js";
import { workloadsBehind } from "../../cluster/model/request-rates.js";
import {
  type SimplificationFacts,
  simplificationFactsOf,
  WRITE_BYTES_MIN,
} from "../../outages/simplification-facts.js";
import { durationUs, fullReference } from "../../scenario/scalars.js";
import type { ScenarioFields, ScenarioSpec } from "../../scenario/schema/scenario.js";
import { CONNECTS_IN_TIME, respondsInTime } from "../simplifications/delays.js";
import { useOfSetting } from "../simplifications/store-settings.js";
import { dependencyReading } from "./dependency-readings.js";

export interface DoubtReading {
  readonly of: string;
  /** The text of the one use that it settles. Without it, it settles every use that its own runs no longer make. */
  readonly use?: string;
  /** Set if it says something only about these metrics. */
  readonly metrics?: readonly string[];
  /** Continues "unless", without a full stop. */
  readonly worse: string;
  /** Set if the search for placements does not know what it needs, so that it is tried even if no run relied on it. */
  readonly isTriedAlways?: true;
  /** Returns what to change. The fields of `workload` replace the scenario's one by one, and the others as a whole. */
  fields(spec: ScenarioSpec): ScenarioFields;
}

export interface Doubt extends DoubtReading {
  readonly name: SimplificationName;
}

interface ReadingSources {
  readonly spec: ScenarioSpec;
  readonly model: Model;
  readonly facts: SimplificationFacts;
}

interface DoubtRow {
  /** For the manual. */
  readonly reading: string;
  /** What the scenario's own runs assume, for the list of assumptions. */
  readonly assumed: string;
  /** Set if it can lessen the harm of another reading, as a timeout or a refused promotion can. It is then tried alone. */
  readonly canRelieve?: true;
  /** Set if its readings can also lessen the harm of each other. */
  readonly isEachAlone?: true;
  find(sources: ReadingSources): DoubtReading[];
}

/** The row `slowRequests` finds paths from this round trip on. */
const SHORT_TIMEOUT = "1s";
/** CloudNativePG's default `smartShutdownTimeout`. */
const SMART_SHUTDOWN = "3m";

export const DOUBTS: Readonly<Partial<Record<SimplificationName, DoubtRow>>> = {
  unlistedCall: {
    reading: "Every request needs the call, or a proxy's share of them.",
    assumed: "requests need no call that is not listed",
    find: ofDependencies("unlistedCall"),
  },
  hungConnections: {
    reading: "Every call uses a kept connection.",
    assumed: "gRPC clients drop their connections to a lost pod",
    find: ofDependencies("hungConnections"),
  },
  singleNode: {
    reading: "Requests, or all clients of the API, need that node.",
    assumed: "the address of a lost node keeps working",
    find: ofDependencies("singleNode"),
  },
  singleZone: {
    reading: "Requests need that zone, or every zone if it is not named.",
    assumed: "gateways and load balancers outlast their zone",
    find: ofDependencies("singleZone"),
  },
  lostAddOn: {
    reading: "Requests need its Service.",
    assumed: "requests need no add-on",
    find: ofDependencies("lostAddOn"),
  },
  storeSetting: {
    reading: "Every request or write depends on the setting, if a serving rule can express it.",
    assumed: "the settings of stores that are not simulated do no harm",
    canRelieve: true,
    isEachAlone: true,
    find: ({ model }) =>
      (model.storeRisks ?? []).flatMap((risk) => {
        if (risk.worse === undefined) return [];
        const { of, text: use, metrics } = useOfSetting(risk);
        const users = risk.harms === "data" ? "writes to" : "requests to";
        const worse = `${users} ${nameText(risk.of)} depend on ${risk.setting}, with which ${risk.effect}`;
        return {
          of,
          use,
          ...(metrics && { metrics }),
          worse,
          fields: withRule({ ...risk.worse, of: risk.of }),
        };
      }),
  },
  launchedNodes: {
    reading: "The provider is down until the run ends.",
    assumed: "the provider launches nodes during an outage",
    canRelieve: true,
    find: ({ model }) => {
      if (model.providerOutage !== undefined || !hasAutoscaler(model)) return [];
      const fields = (): ScenarioFields => ({ providerOutage: { for: formatDuration(model.horizonUs) } });
      return [{ of: "cluster", worse: "the provider launches no node during the outage", fields }];
    },
  },
  lostAutoscaler: {
    reading: "No new node joins.",
    assumed: "a node autoscaler works without its pods",
    canRelieve: true,
    find: ({ model, facts }) =>
      facts.autoscalers.slice(0, hasAutoscaler(model) ? 1 : 0).map((of) => ({
        of,
        worse: `no node is launched once ${nameText(of)} has lost its pods`,
        fields: ({ autoscaling }) => ({
          autoscaling: {
            ...autoscaling,
            nodes: { ...autoscaling?.nodes, provisioning: formatDuration(model.horizonUs) },
          },
        }),
      })),
  },
  slowRequests: {
    reading: `Users give up after ${SHORT_TIMEOUT}.`,
    assumed: "users wait for a slow response",
    canRelieve: true,
    find: ({ spec, facts }) => {
      if (facts.slowdowns.length === 0 || (spec.workload?.traffic ?? []).every((one) => one.timeout))
        return [];
      const fields = ({ workload }: ScenarioSpec): ScenarioFields => ({
        workload: {
          traffic: workload?.traffic?.map((one) => ({ ...one, timeout: one.timeout ?? SHORT_TIMEOUT })),
        },
      });
      return [{ of: "cluster", worse: `users give up after ${SHORT_TIMEOUT}`, fields }];
    },
  },
  proxyTimeout: {
    reading: "The callers have that timeout.",
    assumed: "no proxy ends a slow request",
    canRelieve: true,
    find: ({ spec, model, facts: { meshTimeouts = [], ingressConnectUs, slowdowns } }) => {
      // The default traffic cannot have a timeout.
      if (spec.workload?.defaultTraffic !== undefined) return [];
      const ofRoutes = meshTimeouts.map(({ of, timeoutUs }) => ({
        of,
        use: respondsInTime(of),
        worse: `the timeout of its VirtualService ends the slow requests to ${nameText(of)}`,
        fields: withTimeout(timeoutUs, (to) => {
          const { namespace, name: service } = parseNamespacedName(to);
          return workloadsBehind({ namespace, service }, model).includes(of);
        }),
      }));
      if (ingressConnectUs === undefined || slowdowns.length === 0) return ofRoutes;
      const worse = "the ingress controller gives up on slow connections";
      const fields = withTimeout(ingressConnectUs, () => true);
      return [...ofRoutes, { of: "cluster", use: CONNECTS_IN_TIME, worse, fields }];
    },
  },
  laggingReplica: {
    reading: `Each write has ${WRITE_BYTES_MIN} bytes.`,
    assumed: "Patroni promotes a replica whatever its lag",
    canRelieve: true,
    find: ({ facts }) =>
      facts.stores
        .filter(({ laggingRpoUs }) => laggingRpoUs !== undefined)
        .map(({ of, workloads }) => ({
          of,
          worse: `Patroni refuses to promote a replica of ${nameText(of)} that lags beyond its limit`,
          fields: withData(workloads, { writeSize: `${WRITE_BYTES_MIN}B` }),
        })),
  },
  keptLog: {
    reading: "The member copies the whole store.",
    assumed: "a primary keeps its log for the members that are away",
    canRelieve: true,
    find: ({ spec: { data = [] }, model }) =>
      data
        .filter(({ size, rewind }) => size !== undefined && rewind === undefined)
        .filter(() => model.actors.some(({ steps }) => steps.some(({ kind }) => kind === "rebuildReplica")))
        .map(({ of }) => fullReference(of))
        .map((of) => ({
          of,
          worse: `the returning members of ${nameText(of)} have to copy the whole store`,
          fields: withData([of], { rewind: false }),
        })),
  },
  deletedPrimary: {
    reading: `The primary refuses new connections for ${SMART_SHUTDOWN}, or for its grace period.`,
    assumed: "a deleted primary hands over at once",
    canRelieve: true,
    find: ({ facts }) =>
      facts.stores
        .filter(({ profile }) => profile === "cloudnativepg")
        .map(({ of }) => ({
          of,
          worse: `the deleted primary of ${nameText(of)} waits ${SMART_SHUTDOWN} for its sessions to end`,
          fields: (spec) => ({
            ...withRule({ of, handover: false, detection: SMART_SHUTDOWN })(spec),
            workload: {
              timings: [...(spec.workload?.timings ?? []), { of, stop: SMART_SHUTDOWN, close: "0s" }],
            },
          }),
        })),
  },
};

/** Returns the doubts that the scenario leaves open, in the order of the table. */
export function doubtsAbout(spec: ScenarioSpec, model: Model): Doubt[] {
  const facts = simplificationFactsOf(model);
  return (Object.keys(DOUBTS) as SimplificationName[])
    .filter((name) => !facts.accepted.includes(name))
    .flatMap((name) => DOUBTS[name]?.find({ spec, model, facts }).map((one) => ({ name, ...one })) ?? []);
}

function ofDependencies(name: SimplificationName): DoubtRow["find"] {
  return ({ model }) =>
    (model.hiddenDependencies ?? []).flatMap((one) =>
      one.name === name ? (dependencyReading(one, model) ?? []) : [],
    );
}

function hasAutoscaler(model: Model): boolean {
  return clustersOf(model).some((one) => one.model.autoscaling?.nodes !== undefined);
}

/** Requests for a host can go to any Service. A shorter timeout stays. */
function withTimeout(us: Micros, isAffected: (service: string) => boolean): DoubtReading["fields"] {
  const limited = <Caller extends { readonly timeout?: string | undefined }>(
    one: Caller,
    to?: string,
  ): Caller =>
    (to === undefined || isAffected(withNamespace(to))) &&
    (one.timeout === undefined || durationUs(one.timeout) > us)
      ? { ...one, timeout: formatDuration(us) }
      : one;
  return ({ workload: { traffic, calls } = {} }) => ({
    workload: {
      ...(traffic && { traffic: traffic.map((one) => limited(one, one.service)) }),
      ...(calls && { calls: calls.map((one) => limited(one, one.to)) }),
    },
  });
}

type DataEntry = NonNullable<ScenarioSpec["data"]>[number];

function withData(owners: readonly string[], settings: Partial<DataEntry>): DoubtReading["fields"] {
  return ({ data = [] }) => ({
    data: data.map((one) =>
      owners.includes(fullReference(one.of)) ? { ...one, ...settings, of: one.of } : one,
    ),
  });
}

type ApplicationRuleSpec = NonNullable<NonNullable<ScenarioSpec["applications"]>["rules"]>[number];

function withRule(rule: ApplicationRuleSpec): DoubtReading["fields"] {
  return ({ applications }) => ({
    applications: { ...applications, rules: [...(applications?.rules ?? []), rule] },
  });
}
