/** Says what has to change to get from today's design to another. */

import type { LayoutSketch } from "../../assessment/choice/layouts/layout-sketch.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { capitalised, countText, listText, nameText } from "../../base/words.ts";
import type { Design } from "../../capacity/designs/design.ts";
import { liftedRules } from "../../capacity/designs/lifted-rules.ts";
import { recoverySeconds } from "../../capacity/designs/misses.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import { type DesignTrial, isIntact } from "../../capacity/designs/trial.ts";
import { currentCounts } from "../../capacity/pools.ts";
import type { Model } from "../../cluster/model/model.ts";
import { hasOneCluster, isBuiltLater } from "../../scenario/designs/arrangement.ts";
import { acrossClustersOf, movedPrimary, replicationOf } from "../../scenario/designs/replication.ts";
import { fencedForGood, runbooksOf } from "../../scenario/designs/runbooks.ts";
import type { StoreChoice } from "../../scenario/designs/stores.ts";
import { sketchOf } from "../layout-sketch.ts";

export interface DesignChange {
  /** What changes, such as `etcd` or the names of stores. A change without it is a clause. */
  readonly topic?: string;
  readonly text: string;
}

/** `model` is that of the design. */
export function changesFromToday(
  { design, nodes, trials }: RatedDesign,
  model: Model,
  plan: DesignPlan,
): DesignChange[] {
  if (design.layout === "today" || nodes === undefined) return [];
  const { basis } = plan;
  const now = currentCounts(basis.opened.parsed.scenario);
  const pools = Object.keys({ ...now, ...nodes.standing }).flatMap((pool) => {
    const [before = 0, after = 0] = [now[pool], nodes.standing[pool]];
    return before === after ? [] : `${pool} ${before} -> ${after}`;
  });
  const added = Object.entries(nodes.added).flatMap(([pool, count]) =>
    count > 0 ? `${count} x ${pool}` : [],
  );
  const waitsForNodes = (trial: DesignTrial): boolean =>
    trial.losesHome && (recoverySeconds(trial, plan.goal) ?? 0) > (trial.outcome?.rto?.value ?? Infinity);
  const wait = trials.some(waitsForNodes)
    ? "; the RTO here includes the wait for them, and that of seatrial run does not"
    : "";
  const [today, planned] = [sketchOf(basis.model), sketchOf(model)];
  const changed = (topic: string, textOf: (sketch: LayoutSketch) => string): DesignChange[] =>
    textOf(today) === textOf(planned) ? [] : [{ topic, text: `${textOf(today)} -> ${textOf(planned)}` }];
  const runbooks = model.actors.filter(({ trigger }) => trigger.kind === "outage").map(({ name }) => name);
  const hadRunbooks = basis.model.actors.some(({ trigger }) => trigger.kind === "outage");
  const fenced = [...new Set(runbooksOf(design, basis, plan.goal).flatMap(fencedForGood))]
    .filter((of) => !basis.stores.some((store) => store.of === of && store.isStandalone))
    .map(nameText);
  const wayBack =
    fenced.length > 0 ? `; a way back for ${listText(fenced)} needs data[].size and a bandwidth` : "";
  const hasDns = ({ network }: Model): boolean =>
    network.entryPoints?.some(({ kind }) => kind === "dns") === true;
  return [
    ...design.stores.flatMap((choice) => liftedRuleChanges(choice, design, plan)),
    ...changed("clusters", ({ clusters = [] }) =>
      clusters.length > 1 ? clusters.map(({ centres }) => centres.join("+")).join(", ") : "one",
    ),
    ...changed("etcd", (one) => etcdOf(one, one === planned && isBuiltLater(design))),
    ...(basis.model.controlPlane.hosts?.some(({ node }) => node >= 0)
      ? [{ text: "the control plane moves from the nodes to machines of its own" }]
      : []),
    ...(pools.length > 0 ? [{ topic: "nodes", text: pools.join(", ") }] : []),
    ...(added.length > 0
      ? [
          {
            topic: `${isBuiltLater(design) ? "a cluster" : "nodes"} to get once ${basis.homeSite} is lost, not in the price`,
            text: `${added.join(", ")}${wait}`,
          },
        ]
      : []),
    ...(hasDns(model) && !hasDns(basis.model)
      ? [{ text: "a global DNS name with health checks, and an entry in each centre" }]
      : []),
    ...(runbooks.length > 0
      ? [
          {
            topic: hadRunbooks ? "new runbooks in place of yours" : "runbooks",
            text: `${runbooks.join(", ")}${wayBack}`,
          },
        ]
      : []),
    ...(runbooks.length === 0 && hadRunbooks ? [{ text: "no runbook is needed" }] : []),
    ...storeChanges(
      { ...design, stores: design.stores.filter((choice) => !isAsToday(choice, design, plan)) },
      plan,
    ),
  ];
}

/** The form for the terminal and plan.json, such as `etcd: 3 -> 2+2+1`. */
export function designChangeText({ topic, text }: DesignChange): string {
  return topic === undefined ? text : `${topic}: ${text}`;
}

/** The form for a page. A topic of a single word is a label, and stays in lower case. */
export function designChangeSentence(change: DesignChange): string {
  const isLabel = /^[a-z]+$/.test(change.topic ?? "");
  const text = designChangeText(change);
  return `${isLabel ? text : capitalised(text)}.`;
}

/** A rule may have a reason that the scenario does not show, so these come before the changes that a screen can leave out. */
function liftedRuleChanges(choice: StoreChoice, design: Design, { basis }: DesignPlan): DesignChange[] {
  const { forbidden, sharesDomain } = liftedRules(choice, design, basis);
  const rules = [
    ...(forbidden.length > 0 ? [`the node affinity that keeps it out of ${listText(forbidden)}`] : []),
    ...(sharesDomain ? ["the anti-affinity that keeps its replicas in different zones or regions"] : []),
  ];
  return rules.length === 0
    ? []
    : [{ topic: parseSubject(choice.store.of).name, text: `remove ${rules.join(", and ")}` }];
}

/** The centre of each replica of each store in today's design. */
function replicaCentresToday({ designs: [today] }: DesignPlan): DesignTrial["replicaCentres"] {
  return today?.trials.find(isIntact)?.replicaCentres ?? {};
}

function isAsToday(choice: StoreChoice, design: Design, plan: DesignPlan): boolean {
  const { basis } = plan;
  const { store, centres = [], replicas } = choice;
  const today = replicaCentresToday(plan)[store.of] ?? [];
  const isInPlace =
    !store.isPlaced ||
    (replicas === today.length && sortTexts([...new Set(today)]).join() === sortTexts([...centres]).join());
  const isReconfigured =
    (replicationOf(choice, design, basis).setting ?? movedPrimary(choice, design, basis)) !== undefined;
  return hasOneCluster(design) && basis.model.clusters === undefined && isInPlace && !isReconfigured;
}

/** For example `2+1, 3` for two clusters. With `isFirstOnly`, the others do not exist yet. */
function etcdOf({ clusters = [], sites }: LayoutSketch, isFirstOnly: boolean): string {
  const voters = new Map(
    sites.flatMap(({ centres }) => centres.map((centre) => [centre.name, centre.voters])),
  );
  const existing = clusters.slice(0, isFirstOnly ? 1 : undefined).filter((cluster) => cluster.voters > 0);
  return existing.map(({ centres }) => centres.map((centre) => voters.get(centre)).join("+")).join(", ");
}

/** Stores with the same arrangement share a text, such as `kafka and redis: 3 replicas over a+b+far`. Those that `other` arranges alike are left out. */
export function storeTexts(design: Design, plan: DesignPlan, other?: Design): string[] {
  return storeChanges(design, plan, other).map(designChangeText);
}

function storeChanges(design: Design, plan: DesignPlan, other?: Design): DesignChange[] {
  const unchanged = other?.stores.map((choice) => storeText(choice, other, plan)) ?? [];
  const texts = design.stores
    .map((choice) => storeText(choice, design, plan))
    .map((text, index) => (text === unchanged[index] ? "" : text));
  return [...new Set(texts)].flatMap((text) => {
    const names = design.stores.flatMap(({ store }, index) =>
      texts[index] === text ? parseSubject(store.of).name : [],
    );
    return text === "" ? [] : { topic: listText(names), text };
  });
}

function storeText(choice: StoreChoice, design: Design, { basis }: DesignPlan): string {
  const { centres, replicas } = choice;
  const { setting } = replicationOf(choice, design, basis);
  const across = acrossClustersOf(choice, design, basis);
  const standby =
    across?.mode === "none"
      ? "restored from its backup"
      : `${across?.mode} standby of ${countText(across?.standbyReplicas ?? 0, "replica")}`;
  return [
    centres && `${countText(replicas, "replica")} ${centres.length > 1 ? "over" : "in"} ${centres.join("+")}`,
    movedPrimary(choice, design, basis) && `led from ${basis.homeSite}`,
    setting && (setting.mode === "async" ? "asynchronous" : `${setting.mode} to ${setting.replicas}`),
    across ? standby : !hasOneCluster(design) && "its own in each cluster",
  ]
    .filter(Boolean)
    .join(", ");
}
