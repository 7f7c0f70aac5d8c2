/**
 * The core of `seatrial init --sites`: an outage study of one cluster that spans the user's centres. It first describes
 * and compiles the cluster, and then derives the replication, the runbooks and the objectives from that model.
 */

import type { Problem } from "../../../base/problem.ts";
import { formatDuration } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { serviceRolesOf } from "../../importance/service-roles.ts";
import type { ScenarioFields } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import { compileFields } from "../fields.ts";
import { type Contribution, combined, type Guess, mergedFields, type Part } from "../part.ts";
import { trafficWithoutAddOnsPart } from "../parts/add-ons.ts";
import { controlPlanePart } from "../parts/control-plane.ts";
import { displayNamesPart } from "../parts/display-names.ts";
import { entryPointsPart } from "../parts/entry-points.ts";
import { routingPart } from "../parts/routing.ts";
import { topologyPart } from "../parts/topology.ts";
import { transientDataPart } from "../parts/transient-data.ts";
import type { InputErrors, Source } from "../source.ts";
import {
  CLUSTER_PARTS,
  objectsOf,
  SCENARIO_FILE,
  type StarterScenario,
  sourcesPart,
  starterScenario,
} from "../starter.ts";
import { TRIAL_US } from "../trial.ts";
import { actors, runbookUs, runbookWarnings } from "./actors.ts";
import { furtherQuestions, type Question } from "./alternatives.ts";
import { infrastructure, otherZoneWarnings } from "./infrastructure.ts";
import { ignoredColumns, unmeasuredRpos, unreadObjectives, unsettledRpos } from "./own-objectives.ts";
import { failures, looseRtos, objectives, untestedColumns } from "./questions.ts";
import { studyRunbooks } from "./recovery.ts";
import { centresOf, type Site } from "./sites.ts";
import {
  guessedRules,
  profileMarks,
  rowsWithData,
  statelessRows,
  storeData,
  storeRules,
  studyStores,
} from "./stores.ts";
import { unappliedLocations } from "./unapplied-locations.ts";
import { calleesIn, users } from "./users.ts";

const REPLACED_PARTS: readonly Part[] = [
  topologyPart,
  controlPlanePart,
  routingPart,
  entryPointsPart,
  transientDataPart,
];
/** The long lists of `workload` need no edit, so they follow all that does. */
const ORDER = [
  "topology",
  "controlPlane",
  "network",
  "applications",
  "data",
  "actors",
  "objectives",
  "failures",
  "workload",
];
const OF_SITES = { file: "--sites", path: "", severity: "error" } as const;
const HAS_NODES: Problem = {
  ...OF_SITES,
  message:
    "expected workloads without Nodes or node groups, which have their own zones; leave out those files, or --sites",
  inEditor: "a study brings its own nodes, so open your manifests without their Nodes and node groups",
};
const NO_SERVICE: Problem = {
  ...OF_SITES,
  message: "expected a Service with pods, at which the RTO is measured, found none",
  inEditor: "a study needs a Service with pods, at which the RTO is measured; add a table of services",
};

export function studyScenario(source: Source, sites: readonly Site[]): StarterScenario | InputErrors {
  const { name, objects, nodeGroups = [], writtenManifests = [] } = source;
  if (nodeGroups.length > 0 || objects.some(({ kind }) => kind === "Node")) return { errors: [HAS_NODES] };
  const trialParts: Part[] = [
    (facts) => infrastructure(facts, sites),
    ...CLUSTER_PARTS.filter((part) => !REPLACED_PARTS.includes(part)),
  ];
  const { facts, warnings } = starterScenario(objects, {
    ...source,
    zones: centresOf(sites),
    trialParts,
    parts: [],
  });
  const cluster = withGuessedProfiles(facts, [
    sourcesPart(source),
    ...[...trialParts, trafficWithoutAddOnsPart].map((part) => part(facts)),
  ]);
  const spec = { ...cluster.spec, horizon: formatDuration(TRIAL_US) };
  const modelOf = (fields: ScenarioFields): Model | undefined =>
    compileFields(name, fields, objectsOf(facts)).compiled?.model;
  // The caller reports the errors when it compiles the scenario.
  const invalid = (fields: ScenarioFields): StarterScenario => ({
    ...cluster,
    spec: fields,
    name,
    facts,
    warnings,
  });
  const { input } = compileFields(name, spec, objectsOf(facts));
  if (input === undefined) return invalid(spec);
  const plain = input.model;
  const { entry } = serviceRolesOf({ ...input, manifests: writtenManifests });
  if (plain.traffic.length === 0) return { errors: [NO_SERVICE] };
  const { rules = [], ...applications } = cluster.spec.applications ?? {};
  const detected = studyStores(plain, facts, sites);
  const replication = storeRules(detected, rules, sites);
  const replicated = mergedFields({ ...spec, applications }, replication.spec ?? {});
  const model = modelOf(replicated);
  if (model === undefined) return invalid(replicated);
  const stores = detected.map((store) => ({
    ...store,
    application: model.applications?.find(({ name }) => name === store.of) ?? store.application,
  }));
  const runbooks = studyRunbooks(model, sites, stores);
  const { defaultTraffic: _, ...workload } = cluster.spec.workload ?? {};
  const { table = [] } = facts;
  const callees = calleesIn(facts, model);
  const stateless = statelessRows(facts);
  const untested = [
    ...ignoredColumns(table),
    ...untestedColumns(sites, table),
    ...unmeasuredRpos(table, stores, callees),
  ];
  const unsettled = unsettledRpos(table);
  const unapplied = [...unappliedLocations(table, sites), ...rowsWithData(table)];
  // The first screen has room for only the first few.
  const doubts: Guess[] = [
    ...unapplied,
    // An assumption on the whole list would mark the objectives as generated.
    ...untested.map((text): Guess => ({ ...apart(text), field: "objectives[0]", decidesResult: true })),
    ...stateless.map((text): Guess => ({ ...apart(text), field: "workload.manifests", decidesResult: true })),
    ...unsettled.map((text): Guess => ({ text, field: "objectives[0]", unexplained: true })),
    ...unreadObjectives(table),
  ];
  const study = combined([
    { assumptions: doubts },
    users(facts, model, entry, sites),
    {
      ...cluster,
      spec: { ...cluster.spec, applications, workload },
      assumptions: cluster.assumptions.filter(({ field }) => field !== "workload.defaultTraffic"),
    },
    replication,
    profileMarks(replication, table),
    storeData(
      stores,
      runbooks.flatMap(({ steps, wayBack }) => [...steps, ...wayBack]),
    ),
    actors(runbooks),
    objectives(sites, stores, table, callees),
    ...sites.map(({ displayNames }) => displayNamesPart(displayNames)),
    failures(facts, sites, model, Math.max(0, ...runbooks.map(runbookUs))),
    {
      comments: {
        assumptions:
          "`seatrial run` repeats these; a placeholder counts only until you change its value above",
      },
    },
  ]);
  const whole = modelOf(study.spec);
  if (whole === undefined) return invalid(study.spec);
  const questions = furtherQuestions({ spec: study.spec, model: whole, facts, sites, stores, runbooks });
  const isPlain = ({ placeholder }: Guess): number => Number(placeholder === undefined);
  return {
    ...study,
    assumptions: study.assumptions.toSorted((a, b) => isPlain(a) - isPlain(b)),
    name,
    facts,
    alternatives: questions.flatMap(({ files }) => files),
    heading: headingOf(questions),
    order: ORDER,
    warnings: [
      ...otherZoneWarnings(facts),
      ...warnings,
      ...unapplied.map(({ text, advice }) => `warning: ${text}; ${advice}`),
      ...[...unsettled, ...stateless, ...untested, ...looseRtos(sites, table)].map(
        (text) => `warning: ${text}`,
      ),
      ...runbookWarnings(runbooks, stores),
    ],
  };
}

/** A warning about the table ends with its advice, which the scenario keeps in a field of its own. */
function apart(warning: string): Pick<Guess, "text" | "advice"> {
  const at = warning.indexOf("; ");
  return at < 0 ? { text: warning } : { text: warning.slice(0, at), advice: warning.slice(at + 2) };
}

function headingOf(questions: readonly Question[]): string[] {
  const command = (purpose: string, words: string): string => `  ${purpose.padEnd(34)} seatrial ${words}`;
  return [
    "Question: what are the RTO and RPO if a node, a link, a centre or a site fails?",
    "",
    "Generated by Seatrial. Put your own values on the marked lines. *name repeats the value after &name.",
    "If a marked value is already right, delete its line under `assumptions`, at the end.",
    command("The failures with objectives:", `run ${SCENARIO_FILE}`),
    command("Every standard failure:", `run ${SCENARIO_FILE} --each-failure`),
    ...questions.map((one) => command(one.title, one.command)),
  ];
}

function withGuessedProfiles(
  facts: ClusterFacts,
  contributions: readonly Contribution[],
): Required<Contribution> {
  const known = combined(contributions);
  const rules = guessedRules(facts, known.spec.applications?.rules ?? []);
  const assumptions = rules.map(
    ({ of, profile }): Guess => ({
      text: `${nameText(String(of))} has the profile ${profile}, guessed from its name`,
      field: "applications.rules",
    }),
  );
  return combined([known, { spec: { applications: { rules } }, assumptions }]);
}
