/**
 * Lists what a plan for several pools assumes about prices, nodes, traffic and pods.
 *
 * The first screen has space for only the first few, so their order matters. An assumption is listed only if it can affect
 * this plan. For example, a plan of one pool without a price lists nothing about prices, because its fewest nodes are also its
 * cheapest. With two such pools it lists that every node costs the same.
 */

import { StatedDay } from "../assessment/states/day.ts";
import { type Assumption, assumed } from "../base/assumption.ts";
import { counted } from "../base/text-table.ts";
import { type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { formatDuration } from "../base/units/time.ts";
import { listText } from "../base/words.ts";
import { hasKueue } from "../kube/api/kueue.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { workloadsWithAdditions } from "../kube/rules/snapshot/pod-additions.ts";
import { storageAssumptions } from "../kube/rules/storage-assumptions.ts";
import { podSpecOf } from "../kube/rules/workload-kinds.ts";
import { centreOfPool } from "../placement/pools/counts.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { strictestDrivers } from "../placement/pools/volume-limits.ts";
import { clusterAssumptions } from "./cluster-assumptions.ts";
import { fixedPricesOf, hasPrices, type PlanPool, sizedPools } from "./pools.ts";
import type { CountSearchResult } from "./search/search.ts";
import type { PlanSetup } from "./setup.ts";
import type { Proof } from "./verifier.ts";

export function assumptionsOf(
  setup: PlanSetup,
  search: CountSearchResult,
  proofs: readonly Proof[],
): Assumption[] {
  const { sizing, cluster } = setup;
  return [
    ...setup.priceAssumptions,
    ...missingPriceAssumptions(setup),
    ...currencyAssumptions(setup),
    ...controlPlaneAssumptions(setup),
    ...fixedPriceAssumptions(setup),
    ...unpricedAssumptions(setup.pools, setup.model.terms),
    ...nodeAssumptions(setup, search),
    ...trafficAssumptions(setup),
    ...clusterAssumptions(setup, proofs),
    ...(cluster.survive.length > 0 ? peakAssumptions(setup.model) : []),
    ...kueueAssumptions(cluster),
    ...declaredAssumptions(setup),
    ...podAssumptions(cluster),
    ...volumeAssumptions(cluster.objects),
    ...setup.diskAssumptions,
    ...sizing.assumptions,
  ];
}

/** A node without a price costs 1, so a plan without any prices has the fewest nodes. */
function missingPriceAssumptions(setup: PlanSetup): Assumption[] {
  const pools = sizedPools(setup.pools);
  const unpriced = pools.filter(({ priced }) => priced === "none");
  if (unpriced.length === 0) return [];
  const kinds = [...new Set(unpriced.map(({ type, group }) => type ?? group))];
  if (unpriced.length < pools.length)
    return [assumed(`a price of 1 for ${kinds.join(", ")}, for which none is given`)];

  const { options, parsed } = setup.opened;
  const hasPriceFile = (options.prices ?? parsed.scenario.spec.topology?.prices) !== undefined;
  if (hasPriceFile)
    return [
      assumed(`every node costs the same, because the price file has no price for ${kinds.join(", ")}`),
    ];
  return kinds.length > 1
    ? [assumed("every node costs the same (set each pool's price, or use --prices)")]
    : [];
}

function currencyAssumptions(setup: PlanSetup): Assumption[] {
  const hasHourlyPrices = sizedPools(setup.pools).some(({ priced }) => priced === "hourly");
  if (setup.currency !== "" || !hasHourlyPrices) return [];
  return [assumed("costs are in the currency of the prices, which is not named", "--currency")];
}

/** A managed control plane never fails in the simulation, so the plan says if a loss would stop the real one. */
function controlPlaneAssumptions({ pools, opened, cluster: { survive } }: PlanSetup): Assumption[] {
  const controlPools = pools.filter(({ isControlPlane }) => isControlPlane);
  if (controlPools.length === 0) return [];
  const unchanged = assumed("the control-plane nodes stay as they are");
  if (opened.parsed.scenario.spec.controlPlane?.managed !== true) return [unchanged];

  const nodeCountOf = (group: readonly PlanPool[]): number => group.reduce((sum, { min }) => sum + min, 0);
  const totalCount = nodeCountOf(controlPools);
  const zones = survive.includes("anyCentre")
    ? [...Map.groupBy(controlPools, ({ name }) => centreOfPool(name))]
    : [];
  const losses = [
    ...zones.map(([zone, inZone]) => ({ lost: zone, count: nodeCountOf(inZone) })),
    ...(survive.length > 0 ? [{ lost: "one node", count: 1 }] : []),
  ];
  const quorumLoss = losses.find(({ count }) => 2 * count >= totalCount);
  if (quorumLoss === undefined) return [unchanged];
  return [
    unchanged,
    assumed(
      `the control plane stays available, although losing ${quorumLoss.lost} stops ${quorumLoss.count} of its ${counted(totalCount, "node")} (without an etcd quorum, no lost pod is replaced)`,
    ),
  ];
}

/** The total of a plan includes these prices only if every pool has an hourly price. */
function fixedPriceAssumptions(setup: PlanSetup): Assumption[] {
  const { fixedPrices } = fixedPricesOf(setup.model);
  const hasTotal = sizedPools(setup.pools).every(({ priced }) => priced === "hourly");
  const costs = hasTotal ? "costs other than the total" : "costs";
  const assumptions: Assumption[] = [];
  if (fixedPrices?.controlPlane)
    assumptions.push(
      assumed(`${costs} leave out controlPlane.price, which is the same for any number of nodes`),
    );
  if (fixedPrices?.external)
    assumptions.push(
      assumed(`${costs} leave out the prices in spec.external, which are the same for any number of nodes`),
    );
  return assumptions;
}

export function unpricedAssumptions(
  pools: readonly PlanPool[],
  terms: TopologyTerms | undefined,
): Assumption[] {
  return hasPrices(pools) ? [assumed(unpricedText(terms))] : [];
}

export function unpricedText(terms: TopologyTerms | undefined): string {
  return `traffic between ${termFor("centre", terms)}s, storage and licences are not priced`;
}

/** The rules that the search applied to the node counts. */
function nodeAssumptions(setup: PlanSetup, { counts }: CountSearchResult): Assumption[] {
  const { pools, task, opened } = setup;
  const { spec } = opened.parsed.scenario;
  const assumptions: Assumption[] = [];

  // The rule can have raised a zone's count only if that zone has exactly one node.
  const zones = Map.groupBy(pools, ({ name }) => centreOfPool(name));
  const hasZoneOfOneNode = [...zones.values()].some(
    (inZone) => inZone.reduce((sum, { name }) => sum + (counts?.[name] ?? 0), 0) === 1,
  );
  if (task.keepsZones === true && hasZoneOfOneNode)
    assumptions.push(assumed("no zone is left without nodes", "spec.plan.pools"));

  if (task.utilisation !== undefined) {
    const percent = Number((task.utilisation * 100).toFixed(1));
    assumptions.push(
      assumed(`requests stay within ${percent}% of allocatable, also after a loss`, "--utilisation"),
    );
  }

  const hasNodeAutoscaler = [spec, ...(spec.clusters ?? [])].some(
    ({ autoscaling }) => autoscaling?.nodes !== undefined,
  );
  if (hasNodeAutoscaler)
    assumptions.push(
      assumed(`the node autoscaler adds no nodes${isMonthly(setup) ? " during a failure" : ""}`),
    );
  return assumptions;
}

/** `--hpa-max` raises the replicas, but not the traffic that a load model puts on them. */
function trafficAssumptions(setup: PlanSetup): Assumption[] {
  const { hpaMax, load } = setup.opened.options;
  const hasLoadModel = (setup.model.load?.costs.size ?? 0) > 0;
  if (!hpaMax || load || isMonthly(setup) || !hasLoadModel) return [];
  return [assumed("the traffic is today's (--load raises it)")];
}

function isMonthly({ opened: { options } }: PlanSetup): boolean {
  return (options.months ?? options.forecast) !== undefined;
}

/** A Job that Kueue does not admit has no pods, so the plan has no capacity for it. */
function kueueAssumptions({ parts }: PlanCluster): Assumption[] {
  const rule = "only the Jobs that Kueue admits under the current quotas need nodes";
  const texts = parts
    .filter(({ objects }) => hasKueue(objects))
    .map((cluster) => {
      const [first, ...others] = cluster.expand({}).queued.filter(({ outcome }) => outcome === "waiting");
      if (first === undefined) return rule;
      const verb = others.length === 0 ? "is" : `and ${others.length} more are`;
      return `${rule} (${first.namespace}/${first.name} ${verb} not admitted)`;
    });
  return Array.from(new Set(texts), (text) => assumed(text));
}

/** The entries of `spec.assumptions` that are about the plan, or leave out pods that it would count. */
function declaredAssumptions({ opened }: PlanSetup): Assumption[] {
  const { assumptions = [] } = opened.parsed.scenario.spec;
  return assumptions
    .filter(({ field, ignores }) => field === "plan" || ignores)
    .map(({ text, decidesResult, ignores }) => ({
      ...assumed(text),
      ...((decidesResult || ignores) && { decidesResult: true }),
    }));
}

function podAssumptions({ objects, survive }: PlanCluster): Assumption[] {
  const assumptions: Assumption[] = [];
  const withAdditions = workloadsWithAdditions(objects);
  if (withAdditions.length > 0)
    assumptions.push(
      assumed(
        `new pods of ${listText(withAdditions)} are like the largest in the snapshot, with what admission added`,
      ),
    );
  const statefulSets = objects.flatMap(({ kind, metadata }) =>
    kind === "StatefulSet" ? `${metadata.namespace}/${metadata.name}` : [],
  );
  if (statefulSets.length > 0 && survive.length > 0)
    assumptions.push(
      assumed(`pods of ${listText(statefulSets)} wait for a failed node, so they get no capacity on another`),
    );
  return assumptions;
}

function volumeAssumptions(objects: readonly KubernetesObject[]): Assumption[] {
  const hasClaims = objects.some((object) =>
    podSpecOf(object)?.volumes.some(
      (volume) => volume.claimName ?? volume.ephemeral ?? volume.volumeClaimTemplate,
    ),
  );
  const limits = strictestDrivers(objects).flatMap(({ name, volumesMax }) =>
    volumesMax === undefined ? [] : `${volumesMax} volumes of ${name}`,
  );
  const attachments =
    limits.length > 0
      ? `a node of any type attaches ${listText(limits)}`
      : "a node attaches any number of volumes (add the CSINode objects)";
  return [...(hasClaims ? [attachments] : []), ...storageAssumptions(objects)].map((text) => assumed(text));
}

function peakAssumptions(model: PlanSetup["model"]): Assumption[] {
  const day = new StatedDay(model);
  if (day.moments.length < 2) return [];
  return [assumed(`each loss comes at the peak of the traffic (at ${formatDuration(day.busiest().atUs)})`)];
}
