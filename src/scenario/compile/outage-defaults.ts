/** Lists the defaults that can decide how long an outage lasts or how much data it loses, and that the scenario leaves as they are. */

import type { OutageDefault } from "../../base/assumption.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { termFor } from "../../base/topology-terms.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import { listText } from "../../base/words.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Model } from "../../cluster/model/model.js";
import { usesEntryFailover } from "../../cluster/model/network.js";
import { TAINT_UNREACHABLE } from "../../kube/api/well-known.js";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.js";
import { hasRoute } from "../../topology/routing.js";
import { meanFailoverUs } from "../applications/describe.js";
import {
  API_SERVER_DEFAULTS,
  APPLICATION_DEFAULTS,
  CONTROLLER_MANAGER_DEFAULTS,
  ENTRY_POINT_DEFAULTS,
  NETWORK_DEFAULTS,
  ROUTING_DEFAULTS,
} from "../defaults.js";
import { durationUs, fullReference } from "../scalars.js";
import type { ScenarioFile } from "../scenario.js";

export function outageDefaults({ file, scenario: { spec } }: ScenarioFile, model: Model): OutageDefault[] {
  const { kubelet, network } = spec;
  const controlPlanes = [spec, ...(spec.clusters ?? [])].map(({ controlPlane }) => controlPlane);
  const centre = termFor("centre", model.terms);
  const seconds = API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds;
  const tolerating = model.objects.filter((object) =>
    podSpecOf(object)?.tolerations.some(
      (one) => one.key === TAINT_UNREACHABLE && one.tolerationSeconds === seconds,
    ),
  );
  const untimed = model.objects.filter(
    (object) => podSpecOf(object) !== undefined && model.kubelet.timings?.has(subjectOf(object)) !== true,
  );
  const shiftsTraffic = model.actors.some(({ steps }) =>
    steps.some(({ kind }) => kind === "shiftTrafficFrom"),
  );
  const dns = model.network.entryPoints?.find((one) => one.kind === "dns");
  // No entry point can move the clients that run in the cluster.
  const areClientsInside = model.traffic.every(({ inCluster }) => inCluster);
  const canMoveUsers = !shiftsTraffic && !areClientsInside;
  const lagging = (rule: "primary" | "majority"): string[] =>
    (model.applications ?? []).flatMap(({ name, serves, hasDefaultLag }) =>
      hasDefaultLag && serves === rule ? name : [],
    );
  const all: (Omit<OutageDefault, "file"> | false)[] = [
    network?.entryFailover === undefined &&
      usesEntryFailover(model.network) && {
        decides: "entryFailover",
        text: `users move to another ${centre} after ${durationText(durationUs(NETWORK_DEFAULTS.entryFailover))}`,
        field: "network.entryFailover",
      },
    dns?.ttlUs === durationUs(ENTRY_POINT_DEFAULTS.ttl) &&
      network?.entryPoints?.find(({ name }) => name === dns.name)?.ttl === undefined && {
        decides: "dnsTtl",
        text: `${dns.name} has a TTL of ${ENTRY_POINT_DEFAULTS.ttl}`,
        field: "network.entryPoints[].ttl",
      },
    areClientsInside &&
      spec.workload?.defaultTraffic !== undefined && {
        decides: "isolatedEntry",
        text: `the clients of Services that are not exposed run in every ${centre}, so some are isolated with it`,
        field: "workload.traffic",
      },
    usesEntryFailover(model.network) &&
      canMoveUsers && {
        decides: "isolatedEntry",
        text: `users stay in an isolated ${centre}`,
        field: "network.entryPoints",
      },
    dns !== undefined &&
      dns.checkedService === undefined &&
      canMoveUsers && {
        decides: "isolatedEntry",
        text: `${dns.name} checks no Service, so users stay in an isolated ${centre}`,
        field: "network.entryPoints[].check.service",
      },
    controlPlanes.every((one) => one?.controllerManager?.nodeMonitorGracePeriod === undefined) &&
      model.controlPlane.controllerManager.nodeMonitorGracePeriodUs ===
        durationUs(CONTROLLER_MANAGER_DEFAULTS.nodeMonitorGracePeriod) && {
        decides: "nodeDetection",
        text: `nodes are NotReady after ${CONTROLLER_MANAGER_DEFAULTS.nodeMonitorGracePeriod}`,
        field: "controlPlane.controllerManager.nodeMonitorGracePeriod",
      },
    controlPlanes.every((one) => one?.apiServer?.defaultUnreachableTolerationSeconds === undefined) && {
      decides: "eviction",
      text: `pods are evicted after ${durationText(seconds * SECOND)}`,
      field: "tolerationSeconds",
      workloads: tolerating.map(subjectOf),
    },
    (kubelet?.imagePull ?? kubelet?.readiness) === undefined && {
      decides: "podStart",
      text: "pods start in seconds",
      field: "workload.timings",
      workloads: untimed.map(subjectOf),
      ...((model.kubelet.timings?.size ?? 0) > 0 && { namesWorkloads: true }),
    },
    spec.topology?.routing?.protocol === "bgp" &&
      spec.topology.routing.connectRetry === undefined && {
        decides: "reconnection",
        text: `BGP tries a repaired link again within ${durationText(durationUs(ROUTING_DEFAULTS.connectRetry))}`,
        field: "topology.routing.connectRetry",
      },
    ...(model.topology.centres.length > 2 ? routingDefaults(model) : []),
    ...(model.applications ?? []).map((application) => {
      const failoverUs = meanFailoverUs(application);
      return (
        failoverUs !== undefined &&
        application.hasDefaultDetection === true && {
          decides: "failover" as const,
          text: `${qualifiedName(application.name)} fails over in about ${durationText(failoverUs)}`,
          field: "applications.rules[].detection",
          workloads: application.members.map(({ workload }) => workload),
        }
      );
    }),
    ...layoutDefaults(model),
    lagDefault("applications.rules[].replication.lag", lagging("primary")),
    // Only an application with one primary accepts `replication`.
    lagDefault("built in", lagging("majority")),
    lagDefault(
      "data[].copies[].lag",
      (spec.data ?? []).flatMap(({ of, copies = [] }) =>
        [copies].flat().some(({ mode, lag }) => mode === "async" && lag === undefined)
          ? fullReference(of)
          : [],
      ),
    ),
  ];
  return all.filter((one) => one !== false).map((one) => ({ ...one, file }));
}

/** What these profiles assume about settings that clients can choose at run time, outside the manifests. */
const LAYOUTS: ReadonlyMap<string | undefined, string> = new Map([
  ["rabbitmq", "has only quorum queues"],
  ["nats", "replicates every stream"],
  ["cassandra", "has 3 replicas of each row, and its clients use QUORUM"],
  ["elasticsearch", "has a replica of every shard"],
]);

function layoutDefaults({ applications = [], storeRisks = [] }: Model): Omit<OutageDefault, "file">[] {
  return applications.flatMap(({ name, profile, members, quorum }) => {
    const layout = quorum === undefined ? LAYOUTS.get(profile) : undefined;
    if (layout === undefined || storeRisks.some(({ of, after }) => of === name && after === "podLoss"))
      return [];
    const workloads = members.map(({ workload }) => workload);
    return {
      decides: "storeLayout",
      text: `${qualifiedName(name)} ${layout}`,
      field: "applications.rules[].risks",
      workloads,
    };
  });
}

function lagDefault(field: string, workloads: readonly string[]): Omit<OutageDefault, "file"> | false {
  const { lag } = APPLICATION_DEFAULTS;
  const [text, lagSeconds] = [`replication lags by ${lag}`, durationUs(lag) / SECOND];
  return (
    workloads.length > 0 && { decides: "dataLoss", text, field, lagSeconds, workloads, namesWorkloads: true }
  );
}

function routingDefaults(model: Model): Omit<OutageDefault, "file">[] {
  const { topology, failures, network, terms } = model;
  const withoutDetour = failures.filter((one) => one.kind === "linkDown" && !hasDetour(one, model));
  const namesOf = (some: readonly FailureModel[]): string[] => some.map(({ name }) => name);
  if (topology.routing === undefined) {
    if (network.container?.mode.convergence.kind === "mesh") return [];
    const text = `nothing is rerouted through a third ${termFor("centre", terms)}`;
    return [
      { decides: "rerouting", text, field: "topology.routing", exceptFailures: namesOf(withoutDetour) },
    ];
  }
  const lossy = {
    decides: "lossyLink",
    text: "the routers keep using a slow or lossy link",
    field: "topology.routing",
    exceptFailures: namesOf(failures.filter((one) => linksOf(one).length === 0)),
  } as const;
  const always = [lossy, ...withoutTransit(model, withoutDetour)];
  if (topology.routing.kind === "convergence") return always;
  const noticed = failures.filter((one) => linksOf(one).some(({ losesCarrier }) => losesCarrier));
  // A link that fails in one direction cannot be given a `carrier`.
  const oneWay = failures.filter((one) => linksOf(one).length === 1);
  const silent = {
    decides: "rerouting",
    text: "a link fails without losing its carrier",
    field: "failures[].carrier",
    exceptFailures: namesOf([...withoutDetour, ...noticed, ...oneWay]),
  } as const;
  return [silent, ...always];
}

/** Names the centres with `transit: false` for those of the failures that only they could bypass. */
function withoutTransit(model: Model, failures: readonly FailureModel[]): Omit<OutageDefault, "file">[] {
  const { topology } = model;
  const centres = topology.centres.map(({ transit: _, ...centre }) => centre);
  const affected = failures.filter((one) => hasDetour(one, { ...model, topology: { ...topology, centres } }));
  if (affected.length === 0) return [];
  const names = topology.centres.flatMap(({ name, transit }) => (transit === false ? name : []));
  return [
    {
      decides: "rerouting",
      text: `${listText(names)} will not carry a detour`,
      field: "topology.sites[].centres[].transit",
      exceptFailures: model.failures.flatMap((one) => (affected.includes(one) ? [] : one.name)),
    },
  ];
}

/** Whether a link of the failure could be bypassed, given the links that go down at the same time. */
function hasDetour(failure: FailureModel, { failures, topology }: Model): boolean {
  const timesOf = ({ occurrence }: FailureModel) => (occurrence.kind === "at" ? occurrence.timesUs : []);
  const isSimultaneous = (other: FailureModel): boolean =>
    other.kind === "linkDown" &&
    !(other.separateRuns && failure.separateRuns) &&
    timesOf(other).some((atUs) => timesOf(failure).includes(atUs));
  const failed = [failure, ...failures.filter(isSimultaneous)].flatMap(linksOf);
  return linksOf(failure).some(({ from, to }) => hasRoute(topology, from, to, failed));
}

function linksOf({ targets }: FailureModel) {
  return targets.filter((target) => target.kind === "link");
}
