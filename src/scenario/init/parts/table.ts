/** What a table of services says that its manifests cannot: start-up times, calls, load and growth. */

import { displayNamesIn } from "../../../base/display-names.ts";
import { formatDuration } from "../../../base/units/time.ts";
import { listText } from "../../../base/words.ts";
import { PodConfiguration } from "../../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../../products/known-products.ts";
import { keyOfAny } from "../../applications/workloads.ts";
import { nameOf, serviceGraph } from "../../evidence/service-graph.ts";
import { DEFAULT_RATE } from "../../invented-rates.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { DEFAULT_TARGET_PERCENT } from "../table/replicas.ts";
import type { TableService } from "../table/table.ts";
import { displayNamesPart } from "./display-names.ts";

export function tablePart(facts: ClusterFacts): Contribution {
  const { table } = facts;
  if (table === undefined) return {};
  const timings = table.flatMap((row) =>
    row.startupUs === undefined ? [] : { of: workloadOf(row), listen: formatDuration(row.startupUs) },
  );
  const unnamed = table.filter((row) => row.isNamespaceAssumed);
  const stateful = table.filter(({ profile }) => profile !== "");
  const untargeted = table.filter(({ autoscaler }) => autoscaler && autoscaler.targetPercent === undefined);
  const assumptions = guesses("workload.manifests", [
    untargeted.length > 0 &&
      `the HorizontalPodAutoscaler target of ${about(untargeted)} is ${DEFAULT_TARGET_PERCENT}% CPU, the default of Kubernetes (add a column "CPU target")`,
    unnamed.length > 0 && `the namespace of ${about(unnamed)} is ${unnamed[0]?.namespace}`,
    "the table has the requests of one pod, and its GB and MB mean GiB and MiB",
    stateful.length < table.length && "the table's Deployments prefer to spread over the zones",
    stateful.length > 0 && `the pods of ${about(stateful)} must spread over the zones, and each has a volume`,
    facts.layout?.pools.some(({ taints }) => taints) === true &&
      "a taint keeps other pods out of the dedicated pools",
  ]);
  const spec = timings.length === 0 ? {} : { workload: { timings } };
  return combined([
    { spec, assumptions },
    guessedProfiles(table),
    callsOf(facts, table),
    loadOf(table),
    growthOf(table),
    displayNamesPart(displayNamesIn(...table).displayNames),
  ]);
}

function guessedProfiles(table: readonly TableService[]): Contribution {
  const rows = table.filter(({ guessedFrom }) => guessedFrom !== undefined);
  if (rows.length === 0) return {};
  return {
    spec: { applications: { rules: rows.map((row) => ({ of: workloadOf(row), profile: row.profile })) } },
    comments: { "applications.rules": "REPLACE: a profile that is guessed from its row" },
    assumptions: rows.map((row) => ({
      text: `${row.name} is a store with the profile ${row.profile}, guessed from ${row.guessedFrom === "name" ? "its name" : "its RPO and its calls"} (if it holds no data, write stateless in a column "profile")`,
      field: `applications.rules[${workloadOf(row)}].profile`,
      placeholder: row.profile,
    })),
  };
}

function about(rows: readonly TableService[]): string {
  return listText(rows.map(({ name }) => name));
}

function loadOf(table: readonly TableService[]): Contribution {
  const load = table.flatMap((row) =>
    row.busyPercent ? { of: workloadOf(row), busy: `${row.busyPercent}%` } : [],
  );
  const atMinimum = table.filter(({ autoscaler, replicas }) => autoscaler?.min === replicas);
  const unloaded = table.filter(({ autoscaler, busyPercent }) => autoscaler && busyPercent === undefined);
  return {
    spec: load.length === 0 ? {} : { workload: { load } },
    assumptions: guesses("workload.load", [
      atMinimum.length > 0 && `today's replicas of ${about(atMinimum)} are the minimum`,
      unloaded.length > 0 && `no load scales ${about(unloaded)} (add a column "busy")`,
      load.length > 0 && "the table's CPU utilisation is a part of the requests, at today's replicas",
    ]),
  };
}

function callsOf(facts: ClusterFacts, table: readonly TableService[]): Contribution {
  const all = table.flatMap((row) => row.calls.map((call) => ({ from: workloadOf(row), ...call })));
  if (all.length === 0)
    return { assumptions: guesses("workload.calls", ["the table's services make no calls"]) };
  const called = new Set(all.map(({ to }) => to));
  const { rules, withoutPods } = emptyServices(facts, called);
  const calls = all.filter(({ to }) => !withoutPods.includes(to));
  const except = [...reachedByCalls(table, called)];
  const entries = table.flatMap(({ key }) => (except.includes(key) ? [] : key));
  return {
    spec: {
      workload: { calls, defaultTraffic: { rate: DEFAULT_RATE, except } },
      applications: rules.length === 0 ? {} : { rules },
    },
    comments: {
      "workload.defaultTraffic.except": "these get their requests through calls",
      ...(rules.length > 0 && { "applications.rules": "guessed from the labels that their Services select" }),
    },
    assumptions: guesses("workload.calls", [
      `requests enter at ${listText(entries, 5)}, and fail if one of their calls fails`,
      withoutPods.length > 0 && `calls to Services without pods never fail: ${listText(withoutPods, 5)}`,
    ]),
  };
}

/**
 * Every call to a Service that selects no pods would fail. If it selects the label of an application's primary, which
 * is in no pod template, a rule with that application's profile gives it pods.
 */
function emptyServices(facts: ClusterFacts, called: ReadonlySet<string>) {
  const { objects, configuration, applications } = facts;
  const { backends, clientsOf } = serviceGraph(
    objects,
    configuration ?? new PodConfiguration(KNOWN_PRODUCTS),
    applications,
  );
  const members = applications.found.flatMap((one) => one.members.map(({ workload }) => workload.object));
  const rules = new Map<string, string>();
  const withoutPods: string[] = [];
  for (const [service, [workload]] of backends) {
    if (!called.has(nameOf(service)) || clientsOf(service) !== "noPods") continue;
    const profile = applications.profiles.find(({ rule }) =>
      keyOfAny(service.selector ?? {}, rule.primaryLabel?.slice(0, 1)),
    );
    if (workload !== undefined && members.includes(workload)) continue;
    if (workload === undefined || profile === undefined) withoutPods.push(nameOf(service));
    else rules.set(subjectOf(workload), profile.name);
  }
  return { rules: [...rules].map(([of, profile]) => ({ of, profile })), withoutPods };
}

/** Rows that only call each other in a cycle are not reached, so they keep their own traffic. */
function reachedByCalls(table: readonly TableService[], called: ReadonlySet<string>): Set<string> {
  const calleesOf = new Map(table.map(({ key, calls }) => [key, calls.map(({ to }) => to)]));
  const reached = new Set([...calleesOf].flatMap(([key, callees]) => (called.has(key) ? [] : callees)));
  for (const key of reached) for (const next of calleesOf.get(key) ?? []) reached.add(next);
  return reached;
}

function growthOf(table: readonly TableService[]): Contribution {
  const rates = table.flatMap(({ key, growth }) => (growth === undefined ? [] : { key, ...growth }));
  if (rates.length === 0) return {};
  const monthly = rates.map(({ key, percent, months = 1 }) => {
    const rate = Math.expm1(Math.log1p(percent / 100) / months);
    return [key, `${Number((100 * rate).toFixed(4))}%`];
  });
  const isAssumed = rates.some(({ percent, months }) => percent !== 0 && months === undefined);
  return {
    spec: { plan: { growth: Object.fromEntries(monthly) } },
    comments: { "plan.growth": "per month, for `seatrial plan --months N`" },
    assumptions: guesses("plan", [isAssumed && "growth without a period in the table is per month"]),
  };
}

function guesses(field: NonNullable<Guess["field"]>, texts: readonly (string | false)[]): Guess[] {
  return texts.flatMap((text) => (text === false ? [] : { text, field }));
}

export function workloadOf({ key, profile }: TableService): string {
  return `${profile === "" ? "deployment" : "statefulset"}/${key}`;
}
