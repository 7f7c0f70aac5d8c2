/** The worse readings that change a setting of the scenario, such as a timeout. Each function belongs to one row of table.ts. */

import { parseNamespacedName, withNamespace } from "../../base/metrics/subject.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { lastRepairUs } from "../../cluster/failures/failure-times.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { writtenHorizonUs } from "../../cluster/model/run-length.ts";
import { settlingUs } from "../../outages/settling.ts";
import { WRITE_BYTES_MIN } from "../../outages/simplification-facts.ts";
import { durationUs, fullReference } from "../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { CONNECTS_IN_TIME, respondsInTime } from "../simplifications/delays.ts";
import { useOfSetting } from "../simplifications/store-settings.ts";
import type { DoubtReading, ReadingChange, ReadingSources } from "./row.ts";

/** The simplification `slowRequests` reports waits from this length on. */
export const SHORT_TIMEOUT = "1s";
/** CloudNativePG's default `smartShutdownTimeout`. */
export const SMART_SHUTDOWN = "3m";

/** It is enough for the nodes to boot, for etcd and the stores to elect their leaders, and for users to find them. */
export const LATE_LINKS = "20m";

export function storeSettingReadings({ model }: ReadingSources): DoubtReading[] {
  return (model.storeRisks ?? []).flatMap((risk) => {
    // No serving rule expresses such a setting, so it stays a simplification.
    if (risk.worse === undefined) return [];
    const { of, text: use, metrics } = useOfSetting(risk);
    const affected = risk.harms === "data" ? "writes to" : "requests to";
    return {
      of,
      use,
      ...(metrics && { metrics }),
      worse: `${affected} ${nameText(risk.of)} depend on ${risk.setting}, with which ${risk.effect}`,
      fields: withRule({ ...risk.worse, of: risk.of }),
    };
  });
}

export function launchedNodesReadings({ model }: ReadingSources): DoubtReading[] {
  if (model.providerOutage !== undefined || !hasNodeAutoscaler(model)) return [];
  const fields: ReadingChange = () => ({ providerOutage: { for: formatDuration(model.horizonUs) } });
  return [{ of: "cluster", worse: "the provider launches no node during the outage", fields }];
}

/** New nodes take as long as the whole run. That stops every autoscaler, so one doubt stands for all of them. */
export function lostAutoscalerReadings({ model, facts }: ReadingSources): DoubtReading[] {
  const [of] = facts.autoscalers;
  if (of === undefined || !hasNodeAutoscaler(model)) return [];
  const fields: ReadingChange = ({ autoscaling }) => ({
    autoscaling: {
      ...autoscaling,
      nodes: { ...autoscaling?.nodes, provisioning: formatDuration(model.horizonUs) },
    },
  });
  return [{ of, worse: `no node is launched once ${nameText(of)} has lost its pods`, fields }];
}

export function slowRequestsReadings({ spec, facts }: ReadingSources): DoubtReading[] {
  const lacksTimeout = (spec.workload?.traffic ?? []).some(({ timeout }) => !timeout);
  if (facts.slowdowns.length === 0 || !lacksTimeout) return [];
  const fields: ReadingChange = ({ workload }) => ({
    workload: {
      traffic: workload?.traffic?.map((entry) => ({ ...entry, timeout: entry.timeout ?? SHORT_TIMEOUT })),
    },
  });
  return [{ of: "cluster", worse: `users give up after ${SHORT_TIMEOUT}`, fields }];
}

/** The model ends a slow request only at the timeout of its caller, so the callers get the timeout of the proxy. */
export function proxyTimeoutReadings({ spec, model, facts }: ReadingSources): DoubtReading[] {
  // The default traffic cannot have a timeout.
  if (spec.workload?.defaultTraffic !== undefined) return [];
  const { meshTimeouts = [], ingressConnectUs, slowdowns } = facts;
  const ofRoutes = meshTimeouts.map(({ of, timeoutUs }) => ({
    of,
    use: respondsInTime(of),
    worse: `the timeout of its VirtualService ends the slow requests to ${nameText(of)}`,
    fields: withTimeout(timeoutUs, (service) => leadsTo(service, of, model)),
  }));
  if (ingressConnectUs === undefined || slowdowns.length === 0) return ofRoutes;
  const ofIngress = {
    of: "cluster",
    use: CONNECTS_IN_TIME,
    worse: "the ingress controller gives up on slow connections",
    fields: withTimeout(ingressConnectUs, () => true),
  };
  return [...ofRoutes, ofIngress];
}

/** With any `writeSize`, the model knows the lag in bytes and applies Patroni's limit. */
export function laggingReplicaReadings({ facts }: ReadingSources): DoubtReading[] {
  return facts.stores
    .filter(({ laggingRpoUs }) => laggingRpoUs !== undefined)
    .map(({ of, workloads }) => ({
      of,
      worse: `Patroni refuses to promote a replica of ${nameText(of)} that lags beyond its limit`,
      fields: withData(workloads, { writeSize: `${WRITE_BYTES_MIN}B` }),
    }));
}

export function keptLogReadings({ spec: { data = [] }, model }: ReadingSources): DoubtReading[] {
  const rebuildsReplica = model.actors.some(({ steps }) =>
    steps.some(({ kind }) => kind === "rebuildReplica"),
  );
  if (!rebuildsReplica) return [];
  return data
    .filter(({ size, rewind }) => size !== undefined && rewind === undefined)
    .map(({ of }) => fullReference(of))
    .map((of) => ({
      of,
      worse: `the returning members of ${nameText(of)} have to copy the whole store`,
      fields: withData([of], { rewind: false }),
    }));
}

/** The primary's pod closes its port at once and is slow to stop, and its rule allows no handover. */
export function deletedPrimaryReadings({ facts }: ReadingSources): DoubtReading[] {
  return facts.stores
    .filter(({ profile }) => profile === "cloudnativepg")
    .map(({ of }) => ({
      of,
      worse: `the deleted primary of ${nameText(of)} waits ${SMART_SHUTDOWN} for its sessions to end`,
      fields: (spec) => ({
        ...withRule({ of, handover: false, detection: SMART_SHUTDOWN })(spec),
        workload: { timings: [...(spec.workload?.timings ?? []), { of, stop: SMART_SHUTDOWN, close: "0s" }] },
      }),
    }));
}

/** The writes that the old primary accepts are lost only when the links are back, so the reading can need a longer run. */
export function unfencedReturnReadings({
  model,
  facts: { unfencedReturns = [] },
}: ReadingSources): DoubtReading[] {
  if (unfencedReturns.length === 0) return [];
  const failures = model.failures.filter(({ name }) =>
    unfencedReturns.some(({ failure }) => failure === name),
  );
  const late = { ...model, linksAfterPowerUs: durationUs(LATE_LINKS) };
  const horizonUs = Math.max(
    writtenHorizonUs(model),
    ...failures.map((failure) => lastRepairUs(failure) + settlingUs(late, failure)),
  );
  const places = listText([...new Set(unfencedReturns.map(({ place }) => place))], 2);
  return [
    {
      of: "cluster",
      worse: `the power of ${places}, which is not fenced, returns ${LATE_LINKS} before its links`,
      fields: () => ({ linksAfterPower: LATE_LINKS, horizon: formatDuration(horizonUs) }),
    },
  ];
}

function hasNodeAutoscaler(model: Model): boolean {
  return clustersOf(model).some((cluster) => cluster.model.autoscaling?.nodes !== undefined);
}

/** `service` is `namespace/name`. */
function leadsTo(service: string, workload: string, model: Model): boolean {
  const { namespace, name } = parseNamespacedName(service);
  return workloadsBehind({ namespace, service: name }, model).includes(workload);
}

/** Gives the timeout to the traffic and the calls to the affected Services, unless they have a shorter one. */
function withTimeout(timeoutUs: Micros, isAffected: (service: string) => boolean): ReadingChange {
  const limited = <Caller extends { readonly timeout?: string | undefined }>(
    caller: Caller,
    service: string | undefined,
  ): Caller => {
    // Traffic for a host names no Service, and can go to any.
    if (service !== undefined && !isAffected(withNamespace(service))) return caller;
    const waitsLonger = caller.timeout === undefined || durationUs(caller.timeout) > timeoutUs;
    return waitsLonger ? { ...caller, timeout: formatDuration(timeoutUs) } : caller;
  };
  return ({ workload: { traffic, calls } = {} }) => ({
    workload: {
      ...(traffic && { traffic: traffic.map((entry) => limited(entry, entry.service)) }),
      ...(calls && { calls: calls.map((call) => limited(call, call.to)) }),
    },
  });
}

type DataEntry = NonNullable<ScenarioSpec["data"]>[number];

/** Changes the entries of `spec.data` that belong to these workloads. */
function withData(workloads: readonly string[], settings: Partial<DataEntry>): ReadingChange {
  return ({ data = [] }) => ({
    data: data.map((entry) =>
      workloads.includes(fullReference(entry.of)) ? { ...entry, ...settings, of: entry.of } : entry,
    ),
  });
}

type ApplicationRuleSpec = NonNullable<NonNullable<ScenarioSpec["applications"]>["rules"]>[number];

function withRule(rule: ApplicationRuleSpec): ReadingChange {
  return ({ applications }) => ({
    applications: { ...applications, rules: [...(applications?.rules ?? []), rule] },
  });
}
