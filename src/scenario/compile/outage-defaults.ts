/**
 * Lists the defaults that can decide how long an outage lasts or how much data it loses.
 *
 * Which of them matter is known only after the runs. The compiler therefore records each default that the scenario leaves as
 * it is, with the condition under which the summary lists it (report/summary/assumptions.ts).
 *
 * For example, a scenario without `nodeMonitorGracePeriod` gets an assumption about when nodes become NotReady, with the
 * condition `nodeDetection`. It is listed if the most harmed Service had to wait for that. A scenario that sets the field gets
 * none, even if it sets the default value, because the user has then chosen it.
 */

import type { Assumption } from "../../base/assumption.ts";
import type { EvidenceByName } from "../../base/evidence.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { termFor } from "../../base/topology-terms.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { assumedCopyUs } from "../../cluster/applications/rules/step-times.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { usesEntryFailover } from "../../cluster/model/network.ts";
import { TAINT_UNREACHABLE } from "../../kube/api/well-known.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { evidenceOf } from "../../simplifications/lists/evidence.ts";
import { hasRoute } from "../../topology/routing.ts";
import { meanFailoverUs } from "../applications/describe.ts";
import { builtInProfile } from "../applications/registry.ts";
import {
  API_SERVER_DEFAULTS,
  APPLICATION_DEFAULTS,
  CONTROLLER_MANAGER_DEFAULTS,
  ENTRY_POINT_DEFAULTS,
  NETWORK_DEFAULTS,
  ROUTING_DEFAULTS,
} from "../defaults.ts";
import { durationUs, fullReference } from "../scalars.ts";
import type { ScenarioFile } from "../scenario.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { isDamagedIn } from "./data-damage.ts";

/** All of them can be changed in the scenario's file, which is added last. */
type Default = Required<Pick<Assumption, "text" | "field" | "condition">>;

export function conditionalAssumptions(
  { file, scenario: { spec } }: ScenarioFile,
  model: Model,
  evidence: EvidenceByName,
): Assumption[] {
  return [
    ...entryTimeDefaults(spec, model),
    ...isolatedClientDefaults(spec, model),
    ...nodeDetectionDefault(spec, model),
    ...evictionDefault(spec, model),
    ...podStartDefault(spec, model),
    ...reconnectionDefault(spec),
    // Only a third centre can offer a detour.
    ...(model.topology.centres.length > 2 ? routingDefaults(model) : []),
    ...failoverDefaults(model),
    ...replicaCopyDefaults(spec, model),
    ...layoutDefaults(model, evidence),
    ...lagDefaults(spec, model),
  ].map((assumption) => ({ ...assumption, file }));
}

/** How soon the users reach another centre. */
function entryTimeDefaults({ network }: ScenarioSpec, model: Model): Default[] {
  const defaults: Default[] = [];
  if (network?.entryFailover === undefined && usesEntryFailover(model.network)) {
    const failoverTime = durationText(durationUs(NETWORK_DEFAULTS.entryFailover));
    defaults.push({
      text: `users move to another ${termFor("centre", model.terms)} after ${failoverTime}`,
      field: "network.entryFailover",
      condition: { decides: "entryFailover" },
    });
  }
  const dns = dnsEntryPointOf(model);
  const statedTtl = network?.entryPoints?.find(({ name }) => name === dns?.name)?.ttl;
  // The manifests can give a TTL too, so the compiled value must also be the default.
  if (statedTtl === undefined && dns?.ttlUs === durationUs(ENTRY_POINT_DEFAULTS.ttl))
    defaults.push({
      text: `${dns.name} has a TTL of ${ENTRY_POINT_DEFAULTS.ttl}`,
      field: "network.entryPoints[].ttl",
      condition: { decides: "dnsTtl" },
    });
  return defaults;
}

/** Why clients keep using a centre that is cut off from the others. */
function isolatedClientDefaults({ workload }: ScenarioSpec, model: Model): Default[] {
  const centre = termFor("centre", model.terms);
  const condition = { decides: "isolatedEntry" } as const;
  // No entry point can move the clients that run in the cluster.
  if (model.traffic.every(({ inCluster }) => inCluster)) {
    const text = `the clients of Services that are not exposed run in every ${centre}, so some are isolated with it`;
    return workload?.defaultTraffic === undefined ? [] : [{ text, field: "workload.traffic", condition }];
  }
  const shiftsTraffic = model.actors.some(({ steps }) =>
    steps.some(({ kind }) => kind === "shiftTrafficFrom"),
  );
  if (shiftsTraffic) return [];

  const defaults: Default[] = [];
  if (usesEntryFailover(model.network))
    defaults.push({ text: `users stay in an isolated ${centre}`, field: "network.entryPoints", condition });
  const dns = dnsEntryPointOf(model);
  if (dns !== undefined && dns.checkedService === undefined)
    defaults.push({
      text: `${dns.name} checks no Service, so users stay in an isolated ${centre}`,
      field: "network.entryPoints[].check.service",
      condition,
    });
  return defaults;
}

function dnsEntryPointOf({ network }: Model) {
  return network.entryPoints?.find((entryPoint) => entryPoint.kind === "dns");
}

function nodeDetectionDefault(spec: ScenarioSpec, { controlPlane }: Model): Default[] {
  const { nodeMonitorGracePeriod } = CONTROLLER_MANAGER_DEFAULTS;
  const isStated = controlPlanesOf(spec).some(
    ({ controllerManager }) => controllerManager?.nodeMonitorGracePeriod !== undefined,
  );
  const isDefault =
    controlPlane.controllerManager.nodeMonitorGracePeriodUs === durationUs(nodeMonitorGracePeriod);
  if (isStated || !isDefault) return [];
  return [
    {
      text: `nodes are NotReady after ${nodeMonitorGracePeriod}`,
      field: "controlPlane.controllerManager.nodeMonitorGracePeriod",
      condition: { decides: "nodeDetection" },
    },
  ];
}

/** The API server adds a toleration with this time to each pod that has none of its own. */
function evictionDefault(spec: ScenarioSpec, { objects }: Model): Default[] {
  const isStated = controlPlanesOf(spec).some(
    ({ apiServer }) => apiServer?.defaultUnreachableTolerationSeconds !== undefined,
  );
  if (isStated) return [];
  const defaultSeconds = API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds;
  const withDefaultToleration = objects.filter((object) =>
    podSpecOf(object)?.tolerations.some(
      ({ key, tolerationSeconds }) => key === TAINT_UNREACHABLE && tolerationSeconds === defaultSeconds,
    ),
  );
  return [
    {
      text: `pods are evicted after ${durationText(defaultSeconds * SECOND)}`,
      field: "tolerationSeconds",
      condition: { decides: "eviction", workloads: withDefaultToleration.map(subjectOf) },
    },
  ];
}

function controlPlanesOf(spec: ScenarioSpec) {
  return [spec, ...(spec.clusters ?? [])].flatMap(({ controlPlane }) => controlPlane ?? []);
}

function podStartDefault({ kubelet }: ScenarioSpec, model: Model): Default[] {
  if ((kubelet?.imagePull ?? kubelet?.readiness) !== undefined) return [];
  const { timings } = model.kubelet;
  const withoutTimings = model.objects.filter(
    (object) => podSpecOf(object) !== undefined && timings?.has(subjectOf(object)) !== true,
  );
  const othersHaveTimings = timings !== undefined && timings.size > 0;
  return [
    {
      text: "pods start in seconds",
      field: "workload.timings",
      condition: {
        decides: "podStart",
        workloads: withoutTimings.map(subjectOf),
        ...(othersHaveTimings && { namesWorkloads: true }),
      },
    },
  ];
}

function reconnectionDefault({ topology }: ScenarioSpec): Default[] {
  if (topology?.routing?.protocol !== "bgp" || topology.routing.connectRetry !== undefined) return [];
  return [
    {
      text: `BGP tries a repaired link again within ${durationText(durationUs(ROUTING_DEFAULTS.connectRetry))}`,
      field: "topology.routing.connectRetry",
      condition: { decides: "reconnection" },
    },
  ];
}

function replicaCopyDefaults(spec: ScenarioSpec, model: Model): Default[] {
  return storeRulesOf(model).flatMap((store): Default | [] => {
    const { name, recovery } = store;
    if (recovery === undefined || !isDamagedIn(spec, store)) return [];
    if (recovery.sizeBytes !== undefined && recovery.copyBytesPerSecond !== undefined) return [];
    const time = durationText(assumedCopyUs(recovery));
    return {
      text: `a replica of ${qualifiedName(name)} copies the restored data in ${time}, as long as a restore takes`,
      field: recovery.sizeBytes === undefined ? "data[].size" : "data[].copyRate",
      condition: { decides: "replicaCopy", workloads: [name] },
    };
  });
}

function failoverDefaults({ applications = [], failures }: Model): Default[] {
  // The wait for a restored primary is no failover.
  const damages = failures.flatMap(({ name, kind }) => (hasTrait(kind, "damagesData") ? name : []));
  return applications.flatMap((application): Default | [] => {
    const failoverUs = meanFailoverUs(application);
    if (failoverUs === undefined || application.hasDefaultDetection !== true) return [];
    return {
      text: `${qualifiedName(application.name)} fails over in about ${durationText(failoverUs)}`,
      field: "applications.rules[].detection",
      condition: {
        decides: "failover",
        workloads: application.members.map(({ workload }) => workload),
        ...(damages.length > 0 && { exceptFailures: damages }),
      },
    };
  });
}

/** Clients can choose these settings at run time, outside the manifests. */
function layoutDefaults({ applications = [] }: Model, evidence: EvidenceByName): Default[] {
  const risks = evidenceOf("storeSetting", evidence);
  return applications.flatMap(({ name, profile, members, quorum }): Default | [] => {
    const layout = quorum === undefined ? builtInProfile(profile)?.assumedLayout : undefined;
    const hasKnownRisk = risks.some(({ of, after }) => of === name && after === "podLoss");
    if (layout === undefined || hasKnownRisk) return [];
    return {
      text: `${qualifiedName(name)} ${layout}`,
      field: "applications.rules[].risks",
      condition: { decides: "storeLayout", workloads: members.map(({ workload }) => workload) },
    };
  });
}

/** The lag has the same default everywhere, but there is one assumption for each field that can change it. */
function lagDefaults({ data = [] }: ScenarioSpec, { applications = [] }: Model): Default[] {
  const laggingApplications = (rule: "primary" | "majority"): string[] =>
    applications.flatMap(({ name, serves, hasDefaultLag }) => (hasDefaultLag && serves === rule ? name : []));
  const laggingCopies = data.flatMap(({ of, copies = [] }) =>
    [copies].flat().some(({ mode, lag }) => mode === "async" && lag === undefined) ? fullReference(of) : [],
  );
  return [
    ...lagDefault("applications.rules[].replication.lag", laggingApplications("primary")),
    // Only an application with one primary accepts `replication`.
    ...lagDefault("built in", laggingApplications("majority")),
    ...lagDefault("data[].copies[].lag", laggingCopies),
  ];
}

function lagDefault(field: string, workloads: readonly string[]): Default[] {
  if (workloads.length === 0) return [];
  const { lag } = APPLICATION_DEFAULTS;
  const lagSeconds = durationUs(lag) / SECOND;
  return [
    {
      text: `replication lags by ${lag}`,
      field,
      condition: { decides: "dataLoss", lagSeconds, workloads, namesWorkloads: true },
    },
  ];
}

/** How the routers react to a link that fails. No routing helps a failure that leaves no detour, so that is excepted. */
function routingDefaults(model: Model): Default[] {
  const { topology, failures, network, terms } = model;
  const withoutDetour = failures.filter(
    (failure) => failure.kind === "linkDown" && !hasDetour(failure, model),
  );
  if (topology.routing === undefined) {
    if (network.container?.mode.convergence.kind === "mesh") return [];
    return [
      {
        text: `nothing is rerouted through a third ${termFor("centre", terms)}`,
        field: "topology.routing",
        condition: { decides: "rerouting", exceptFailures: namesOf(withoutDetour) },
      },
    ];
  }
  const withoutLinks = failures.filter((failure) => linksOf(failure).length === 0);
  return [
    // A stated convergence time applies to every change of a link, with or without a carrier.
    ...(topology.routing.kind === "convergence" ? [] : [carrierDefault(failures, withoutDetour)]),
    {
      text: "the routers keep using a slow or lossy link",
      field: "topology.routing",
      condition: { decides: "lossyLink", exceptFailures: namesOf(withoutLinks) },
    },
    ...transitDefault(model, withoutDetour),
  ];
}

/** A router notices a lost carrier at once, and any other failure of a link only when a timer runs out. */
function carrierDefault(failures: readonly FailureModel[], withoutDetour: readonly FailureModel[]): Default {
  const withLostCarrier = failures.filter((failure) =>
    linksOf(failure).some(({ losesCarrier }) => losesCarrier),
  );
  // A link that fails in one direction cannot be given a `carrier`.
  const oneWay = failures.filter((failure) => linksOf(failure).length === 1);
  return {
    text: "a link fails without losing its carrier",
    field: "failures[].carrier",
    condition: {
      decides: "rerouting",
      exceptFailures: namesOf([...withoutDetour, ...withLostCarrier, ...oneWay]),
    },
  };
}

/** Names the centres with `transit: false`, for the failures that would have a detour through them. */
function transitDefault(model: Model, withoutDetour: readonly FailureModel[]): Default[] {
  const { topology, failures } = model;
  const centres = topology.centres.map(({ transit: _, ...centre }) => centre);
  const withTransit = { ...model, topology: { ...topology, centres } };
  const affected = withoutDetour.filter((failure) => hasDetour(failure, withTransit));
  if (affected.length === 0) return [];
  const unaffected = failures.filter((failure) => !affected.includes(failure));
  const names = topology.centres.flatMap(({ name, transit }) => (transit === false ? name : []));
  return [
    {
      text: `${listText(names)} will not carry a detour`,
      field: "topology.sites[].centres[].transit",
      condition: { decides: "rerouting", exceptFailures: namesOf(unaffected) },
    },
  ];
}

/** Whether a link of the failure could be bypassed, given the links that go down at the same time. */
function hasDetour(failure: FailureModel, { failures, topology }: Model): boolean {
  const isSimultaneous = (candidate: FailureModel): boolean =>
    candidate.kind === "linkDown" &&
    !(candidate.separateRuns && failure.separateRuns) &&
    fixedTimesUs(candidate).some((atUs) => fixedTimesUs(failure).includes(atUs));
  const failedLinks = [failure, ...failures.filter(isSimultaneous)].flatMap(linksOf);
  return linksOf(failure).some(({ from, to }) => hasRoute(topology, from, to, failedLinks));
}

function fixedTimesUs({ occurrence }: FailureModel): readonly Micros[] {
  return occurrence.kind === "at" ? occurrence.timesUs : [];
}

/** Each direction of a link is a target of its own. */
function linksOf({ targets }: FailureModel) {
  return targets.filter((target) => target.kind === "link");
}

function namesOf(failures: readonly FailureModel[]): string[] {
  return failures.map(({ name }) => name);
}
