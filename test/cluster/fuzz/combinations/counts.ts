/**
 * Checks each count in the sentences of a summary against the pods, the events and the model of the run. The sentences
 * are made from other tables, mostly conditions.csv and causes.csv. A count that no claim below reads is an error too, so
 * a new sentence needs a claim.
 */

import { greatest, sum } from "d3-array";
import type { EventRow, PodRow, Replication } from "../../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../../src/base/units/time.ts";
import type { Model } from "../../../../src/cluster/model/model.ts";
import { isScalable } from "../../../../src/kube/rules/workload-kinds.ts";

interface Evidence {
  readonly run: Replication;
  readonly model: Model;
}

/** `numbers` are the groups of the pattern as numbers, and `words` the same groups as text. */
type Claim = readonly [RegExp, (numbers: number[], words: string[], evidence: Evidence) => boolean];

/** Returns the statements that are false, and those with a count that nothing checks. */
export function falseCounts(texts: readonly string[], evidence: Evidence): string[] {
  return texts.flatMap((text) => {
    const wrong: string[] = [];
    const rest = CLAIMS.reduce(
      (unread, [pattern, holds]) =>
        unread.replaceAll(new RegExp(pattern, "g"), (statement, ...groups: unknown[]) => {
          const words = groups.slice(0, -2).map((group) => String(group ?? ""));
          const numbers = words.map((word) => WORDS[word] ?? Number(word.replaceAll(",", "")));
          if (!holds(numbers, words, evidence)) wrong.push(statement);
          return "";
        }),
      text,
    );
    const unchecked = NOT_COUNTED.reduce((unread, pattern) => unread.replaceAll(pattern, ""), rest);
    return [
      ...wrong,
      ...Array.from(
        unchecked.matchAll(/(?<=^|[\s(])\d[\d,]* [a-z].{0,50}/gi),
        ([one]) => `unchecked: ${one}`,
      ),
    ];
  });
}

const WORDS: Readonly<Record<string, number>> = { "its only": 1, both: 2 };

/** Messages of Kubernetes, which the recordings check; advice; constants; and the ends of lists. */
const NOT_COUNTED = [
  // The number names one of several backups.
  /[Bb]ackup \d+/g,
  /0\/\d+ nodes are available: .*?(?=\. [A-Z]|\.?$|\), so)/g,
  /\d+ node\(s\)|\d+ Insufficient \S+|\d+ Too many pods/g,
  /(at least|at most|minimum size of|maximum size of|max\w+:|min\w+:) \d+/g,
  /until 6 minutes after|priority -?\d+|grown from \d+|maxUnavailable is 0|% of \d+, rounded down/g,
  /and \d+ more|\d+ more like this/g,
  // What is left of a range after a claim has read its upper end.
  /\d+ to (?![\w(])/g,
];

const CLAIMS: readonly Claim[] = [
  [
    /(\S+) lost ([\d,]+) requests?/,
    ([, count = 0], [name], { run }) =>
      Math.abs(count - (run.requests?.find(({ of }) => of === `service/${name}`)?.failed ?? Number.NaN)) <= 1,
  ],
  [
    /had (\d+) times (?:its|their) usual latency/,
    ([factor], _, { model }) => model.failures.some(({ slow }) => slow?.latency === factor),
  ],
  [
    /([\d.]+) cores of work on (\d+(?:\.\d+)?)/,
    ([work = 0, cores = 0], _, { model }) =>
      cores <= work && cores <= sum(model.topology.nodes, ({ allocatable }) => Number(allocatable.cpu) / 1e9),
  ],
  [/in (\d+) periods/, ([periods = 0], _, { run }) => periods > 1 && periods <= (run.causes?.length ?? 0)],
  [
    /\(([\d,]+) failed requests\)/,
    ([count = 0], _, { run }) => count <= 1 + sum(run.requests ?? [], ({ failed }) => failed),
  ],
  [
    /The other (\d+) Services lost requests/,
    ([others = 0], _, { run }) => others + 1 === harmed(run) && harmed(run) === run.requests?.length,
  ],
  [
    /The other (\d+) Services lost no requests/,
    ([others = 0], _, { run }) => harmed(run) === 1 && others + 1 === run.requests?.length,
  ],
  [
    /(\d+) more of the (\d+) Services lost/,
    ([more = 0, all], _, { run }) => more + 1 === harmed(run) && all === run.requests?.length,
  ],
  [
    /(\d+) later steps? caused an outage/,
    ([later = 0], _, { run }) =>
      later + 1 ===
      new Set(run.failures.flatMap(({ kind, failure }) => (kind === "step" ? failure : []))).size,
  ],
  [
    /began to scale (\S+) to (\d+)/,
    ([, count], [target], { model }) =>
      model.actors
        .flatMap(({ steps }) => steps)
        .some(
          (one) =>
            one.kind === "scale" && `${one.namespace}/${one.name}` === target && one.replicas === count,
        ),
  ],
  [/(\d+) failures occurred/, ([count], _, { run }) => count === injected(run)],
  [/(?:under|after) (\d+) failures/, ([count = 0], _, { run }) => count > 1 && count <= injected(run)],
  [
    /(\d+) nodes(?= and | lost | were | failed| received)(?! were repeatedly)|available on (\d+) nodes?/,
    (counts, _, { model }) => Math.max(...counts) <= model.topology.nodes.length,
  ],
  [
    /(\d+) (site|centre|rack)s(?= and | lost | were | failed)/,
    ([count], [, level], { run }) =>
      [...Map.groupBy([...run.failures, ...(run.unfelt ?? [])], ({ kind }) => kind).values()].some(
        (alike) => {
          const targets = new Set(alike.flatMap(({ scope }) => scope.split(" ")));
          return count === [...targets].filter((target) => target.startsWith(`${level}/`)).length;
        },
      ),
  ],
  [
    /(?:Karpenter|Autoscaler) added (\d+) nodes?(?: \((.*?)\))?/,
    ([count = 0], [, pools = ""], evidence) =>
      isPartOf(count, joins(evidence), evidence) &&
      count === sum(pools.split(", "), (part) => Number.parseInt(part, 10)),
  ],
  [
    /(?:Karpenter|Autoscaler) requested (\d+) (?:more )?nodes?/,
    ([count = 0], _, evidence) =>
      count > 0 &&
      count + joins(evidence) <=
        (evidence.run.conditions?.find(({ condition }) => condition === "nodesAdded")?.amount ?? 0) +
          (isUndisturbed(evidence) ? 0 : joins(evidence)),
  ],
  [
    /(?:Karpenter|Autoscaler) removed (\d+) nodes?(?: \((.*?)\))?/,
    ([count = 0], [, pools = ""], evidence) =>
      isPartOf(count, eventsOf(evidence.run, "Node/removed").length, evidence) &&
      count === sum(pools.split(", "), (part) => Number.parseInt(part, 10)),
  ],
  [
    /autoscaler removed (\d+) of (\d+) nodes/,
    ([count = 0, before = 0], _, { run }) => count <= before && count <= eventsOf(run, "Node/removed").length,
  ],
  [
    /(\d+) cheaper instance types\D+(\d+)/,
    // MinInstanceTypesForSpotToSpotConsolidation
    ([needed, found = 0]) => needed === 15 && found < needed,
  ],
  [
    /keeps (\d+) nodes?/,
    ([count = 0], _, evidence) =>
      count <=
      nodesAtStart(evidence.model).size + joins(evidence) - eventsOf(evidence.run, "Node/removed").length,
  ],
  [
    /(\d+) (?:healthy )?nodes? (?:was|were) (?:repeatedly )?marked NotReady/,
    ([count = 0], _, { run }) => count <= subjects(run, "Node/Ready", "Unknown").size,
  ],
  [
    /(\d+) of (\d+) nodes of (\S+) are not Ready/,
    ([notReady, all], [, , centre], evidence) => {
      const own = finalNodes(evidence).filter((node) => node.centre === centre);
      return all === own.length && notReady === own.filter(({ isReady }) => !isReady).length;
    },
  ],
  [
    /(\d+) pods? evicted/,
    // A pod without a grace period is removed at once.
    ([count = 0], _, { run }) =>
      count <=
      run.pods.filter(
        ({ node, outcome, endedUs }) => node !== "" && (outcome === "Terminating" || endedUs !== null),
      ).length,
  ],
  [
    /(\d+) times? in (\d+) pods?/,
    ([times = 0, pods = 0], _, { run }) => pods <= times && times <= eventsOf(run, "Pod/stopped").length,
  ],
  [
    /(\d+) evictions?/,
    ([count = 0], _, { run }) => {
      // A kubelet evicts pods even while it cannot tell the API.
      const stopped = subjects(run, "Pod/stopped");
      const hasEnded = ({ pod, outcome, endedUs }: PodRow): boolean =>
        outcome === "Terminating" || endedUs !== null || stopped.has(pod);
      return count <= run.pods.filter(hasEnded).length;
    },
  ],
  [
    /(\d+) pods? not Ready/,
    ([count = 0], _, { run }) => count <= run.pods.filter(({ outcome }) => outcome === "NotReady").length,
  ],
  [
    /(\d+) pods? of [^:]*? (?:was|were) Pending for/,
    ([count = 0], _, { run }) =>
      count <=
      run.pods.filter((pod) => (pod.scheduledUs ?? pod.endedUs ?? 0) - pod.createdUs > MINUTE).length,
  ],
  [
    /(\d+) Jobs of CronJob (\S+) run at once/,
    ([count = 0], [, name], { run }) =>
      count > 1 && count <= run.pods.filter(({ workload }) => workload.startsWith(`job/${name}-`)).length,
  ],
  [
    /may not exceed (\d+) replicas?/,
    ([count], _, { model }) =>
      model.autoscaling?.horizontal?.autoscalers.some(({ spec }) => spec.maxReplicas === count) === true,
  ],
  [/(\d+) Pending pods?/, ([count = 0], _, { run }) => count <= run.pods.filter(isPending).length],
  [
    /preempted [^.]*?ClusterQueue (\S+) (\d+) times?/,
    ([, count = 0], [name], { run }) =>
      count <= (run.queues?.find(({ clusterQueue }) => clusterQueue === name)?.preemptions ?? 0),
  ],
  [
    /(\d+) pods? of ([^:]*?) (?:was|were) still Pending/,
    ([count = 0], [, list = ""], { run }) => {
      const isComplete = !/ more$|arrival stream/.test(list);
      const pods = (
        isComplete ? list.split(/, | and /).flatMap((name) => podsOf(run, name)) : run.pods
      ).filter(isPending);
      // Pods that wait for other reasons have a sentence of their own.
      const reasons = new Set(pods.map(({ message }) => message));
      return isComplete && reasons.size === 1 ? count === pods.length : count <= pods.length;
    },
  ],
  [
    /(\d+) pods? of ((?:arrival )?\w+ \S+) (?:was|were) preempted/,
    ([count], [, name], { run }) =>
      count === podsOf(run, name).filter(({ message }) => message === "PreemptionByScheduler").length,
  ],
  [
    /(\d+) pods? of ((?:arrival )?\w+ \S+) (?:waited|(?:was|were) (?:not replaced|evicted|stuck))/,
    ([count = 0], [, name], { run }) => count <= podsOf(run, name).filter(({ node }) => node !== "").length,
  ],
  [
    /(\d+) pods?(?: of [^.:]*?)? violated the required (constraint|isolation rule) (\S+)/,
    ([count = 0], [, kind, rule = ""], { run }) =>
      isViolationCount(count, run, kind === "constraint" ? "manifest" : "scenario", rule),
  ],
  [
    /(\S+) kept (?:its|the) (\d+) replicas?/,
    ([, count = 0], [name], { run: { series } }) =>
      series.rows.some(
        (row) => Math.round(row[series.columns.indexOf(`replicas/deployment/${name}`)] ?? 0) === count,
      ),
  ],
  [
    /(\w+ \S+) is waiting for its nodes? [^:]+: (\d+) pods? stays? Terminating/,
    ([, count = 0], [name], { run }) =>
      count <= podsOf(run, name).filter(({ outcome }) => outcome === "Terminating").length,
  ],
  [
    /(\w+ \S+) had (its only|both|all (\d+)) (?:remaining )?replicas?/,
    ([, few, many], [name = ""], evidence) =>
      evidence.run.failures.some(
        ({ workload, atUs }) =>
          workload === subjectOf(name) && isReplicaCount(many || few || 0, evidence, name, atUs),
      ),
  ],
  [
    /(\w+ \S+) had 0 replicas/,
    (_, [name = ""], evidence) =>
      evidence.run.causes?.some(
        ({ object, untilUs }) => object === subjectOf(name) && activeAt(evidence, name, untilUs - 1) === 0,
      ) === true,
  ],
  [
    /(\w+ \S+) has no readiness probe: (?:\d+ to )?(\d+) new pods?/,
    ([, count = 0], [name], { run }) =>
      count <= podsOf(run, name).filter(({ readyUs }) => readyUs !== null).length,
  ],
  [
    /rollout of (\w+ \S+),[^:]*? (\d+) of (\d+) pods?/,
    ([, updated = 0, wanted = 0], [name], { run }) =>
      updated <= wanted && updated <= podsOf(run, name).filter(({ endedUs }) => endedUs === null).length,
  ],
  [
    /(\S+) was scaled (?:up |down )?from (\d+) to (\d+) replicas?/,
    ([, from = 0, to = 0], [name = ""], evidence) =>
      from !== to && [from, to].every((count) => count <= replicasMax(evidence, name)),
  ],
  [
    /no replica [a-z ]+(\d+)|(?:from \d+ to|then) (\d+) at (?=\d)/,
    (counts, _, evidence) => Math.max(...counts) <= replicasMax(evidence, ""),
  ],
  [
    /(\d+) of (\d+) Jobs completed/,
    ([done = 0, all = 0], _, { run }) => {
      const jobs = new Set(
        run.pods.filter(({ outcome }) => outcome === "Succeeded").map(({ workload }) => workload),
      );
      return done <= all && done <= run.pods.filter(({ workload }) => jobs.has(workload)).length;
    },
  ],
  [
    /had (\d+) failed Jobs?/,
    ([count = 0], _, { run }) => count <= run.pods.filter(({ outcome }) => outcome !== "Succeeded").length,
  ],
  [/missed (\d+) runs? out of (\d+)/, ([missed = 0, due = 0]) => missed > 0 && missed <= due],
  [
    /(\d+) of (\d+) members (?:is|are) down/,
    ([down = 0, members = 0], _, { model }) =>
      members - down <= members / 2 && members <= model.controlPlane.etcd.members.length,
  ],
  [/(\d+) of (\d+) members have to reach/, ([quorum, members = 0]) => quorum === Math.floor(members / 2) + 1],
  [
    /needs (\d+) of its (\d+) members(?:,[a-z ]+ spread over (\d+) \w+,[a-z ]+(\d+))?/,
    ([quorum, members = 0, domains = 0, most]) =>
      quorum === Math.floor(members / 2) + 1 && (domains === 0 || most === Math.ceil(members / domains)),
  ],
  [
    /up to (\d+) times/,
    ([times = 0], _, { run }) =>
      times <= run.events.filter(({ kind, detail }) => kind === "Leader" && detail === "none").length,
  ],
  [
    /([\d,]+) acknowledged writes?/,
    ([count], _, { run }) =>
      run.conditions?.some(
        ({ condition, amount }) => condition === "dataLost" && Math.round(amount) === count,
      ) === true,
  ],
  [
    /accept up to ([\d,]+) writes? that the new primary/,
    ([count = 0], _, { run }) =>
      run.metrics.some(({ metric, value }) => metric === "writesStranded" && Math.round(value) >= count),
  ],
  [
    /(\d+) links were down/,
    ([count = 0], _, { run }) => count <= run.events.filter(({ kind }) => kind === "Failure/begin").length,
  ],
  [
    /upgrade of (\d+) nodes?(?:, started at [^,]+, had reached (\d+) nodes?)?/,
    ([all = 0, reached = 0], _, { model }) => reached <= all && all <= model.topology.nodes.length,
  ],
];

/** The count is the peak of the rule's longest violation, and the workload had at least that many pods on nodes by its end. */
function isViolationCount(count: number, run: Replication, source: string, rule: string): boolean {
  const violations = (run.isolation?.rules ?? []).filter(
    (row) =>
      row.source === source && row.rule === rule && row.level === "required" && !row.facts?.keptMinimum,
  );
  const longest = greatest(violations, ({ violatedUs }) => violatedUs);
  if (longest === undefined || longest.fromUs === null) return false;
  const bound = run.pods.filter(
    ({ workload, scheduledUs }) =>
      (longest.workload === "" || workload === longest.workload) &&
      scheduledUs !== null &&
      scheduledUs <= (longest.untilUs ?? Infinity),
  );
  return count > 0 && count === longest.worstPods && count <= bound.length;
}

function harmed({ requests = [] }: Replication): number {
  return requests.filter(({ failed }) => failed >= 0.5).length;
}

function injected(run: Replication): number {
  return eventsOf(run, "Failure/begin").length;
}

function eventsOf({ events }: Replication, kind: string): EventRow[] {
  return events.filter((one) => one.kind === kind);
}

function subjects({ events }: Replication, kind: string, detail?: string): Set<string> {
  const matching = events.filter((one) => one.kind === kind && (detail ?? one.detail) === one.detail);
  return new Set(matching.map(({ subject }) => subject));
}

function nodesAtStart({ topology }: Model): Set<string> {
  return new Set(topology.nodes.flatMap(({ name, joinsAtUs }) => (joinsAtUs === undefined ? name : [])));
}

/** The nodes that exist at the end of the run. */
function finalNodes({ run, model }: Evidence): { centre: string | undefined; isReady: boolean }[] {
  const isReady = new Map([...nodesAtStart(model)].map((name) => [name, true]));
  for (const { kind, subject, detail } of run.events) {
    if (kind === "Node/removed") isReady.delete(subject);
    else if (kind === "Node/Ready") isReady.set(subject, detail === "True");
  }
  const { nodes, centres } = model.topology;
  return nodes
    .filter(({ name }) => isReady.has(name))
    .map(({ name, centre }) => ({ centre: centres[centre]?.name, isReady: isReady.get(name) === true }));
}

/** Counts how often a node became Ready that had not been in the cluster. */
function joins({ run, model }: Evidence): number {
  const present = nodesAtStart(model);
  let count = 0;
  for (const { kind, subject } of run.events) {
    if (kind === "Node/removed") present.delete(subject);
    else if (kind === "Node/Ready" && !present.has(subject)) {
      present.add(subject);
      count++;
    }
  }
  return count;
}

/** Whether only the autoscaler adds and removes nodes. */
function isUndisturbed({ model }: Evidence): boolean {
  const hasLateNodes = model.topology.nodes.some(({ joinsAtUs }) => Number.isFinite(joinsAtUs));
  return model.failures.length === 0 && model.actors.length === 0 && !hasLateNodes;
}

function isPartOf(byAutoscaler: number, all: number, evidence: Evidence): boolean {
  return isUndisturbed(evidence) ? byAutoscaler === all : byAutoscaler <= all;
}

/** The most replicas that the manifests, a rollout or an autoscaler ask of the workloads whose names end like this. */
function replicasMax({ run, model }: Evidence, name: string): number {
  const declared = model.objects.flatMap((one) =>
    isScalable(one) && `${one.metadata.namespace}/${one.metadata.name}`.endsWith(name) ? one.replicas : [],
  );
  const scaled = model.rollouts.flatMap(({ change }) => (change.kind === "scale" ? change.replicas : []));
  const autoscaled = run.metrics.flatMap(({ metric, of, value }) =>
    metric === "replicasMax" && of.endsWith(name) ? value : [],
  );
  const created = run.pods.filter(({ workload }) => workload.endsWith(name)).length;
  return Math.max(created, ...declared, ...scaled, ...autoscaled);
}

/** Turns `Deployment shop/web` into `deployment/shop/web`. */
function subjectOf(name: string): string {
  return name.toLowerCase().replace(" stream", "").replace(" ", "/");
}

function podsOf({ pods }: Replication, name = ""): PodRow[] {
  const subject = subjectOf(name);
  // The Job of a CronJob has its name, followed by the scheduled minute.
  return pods.filter(({ workload }) =>
    [workload, workload.replace(/^(job\/.+)-\d+$/, "cron$1")].includes(subject),
  );
}

function isPending({ node, endedUs }: PodRow): boolean {
  return node === "" && endedUs === null;
}

/** Counts the pods that existed at a time and were not Terminating. */
function activeAt({ run, model }: Evidence, name: string, atUs: number): number {
  const deleted = run.events.filter((one) => one.kind === "Pod/deleting" && one.atUs < atUs);
  const deletedAtStart = model.objects.flatMap(({ kind, metadata }) =>
    kind === "Pod" && metadata.deletionTimestamp !== undefined
      ? `${metadata.namespace}/${metadata.name}`
      : [],
  );
  return podsOf(run, name).filter(
    ({ pod, createdUs, endedUs }) =>
      createdUs <= atUs &&
      (endedUs ?? atUs) >= atUs &&
      !(createdUs === 0 && deletedAtStart.includes(pod)) &&
      !deleted.some((one) => one.subject.endsWith(pod) && one.atUs >= createdUs),
  ).length;
}

/** The surge pods of a Deployment's broken version are not among its replicas. */
function isReplicaCount(count: number, evidence: Evidence, name: string, atUs: number): boolean {
  const { model, run } = evidence;
  const broken = model.rollouts.find(
    (one) => "defect" in one.change && subjectOf(name) === `deployment/${one.namespace}/${one.name}`,
  );
  const pods = run.pods.filter(({ createdUs }) => broken === undefined || createdUs < broken.atUs);
  const older = activeAt({ ...evidence, run: { ...run, pods } }, name, atUs);
  return older <= count && count <= activeAt(evidence, name, atUs);
}
