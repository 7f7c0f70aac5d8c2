/**
 * Finds or adds the places that a quorum lacks.
 *
 * With members in two zones, one of them always holds at least half of the votes. No spread helps, and only a member in a third
 * zone does. That is a zone of the scenario in which the members cannot run so far, or else a new one. If the failure takes a
 * whole site, the same holds for sites.
 *
 * For example, a store has nodes in the zones a and b, and the failure takes a. The result is a new zone c in the same region,
 * whose links are as slow as the one between a and b.
 */
import { present } from "../../../base/assert.ts";
import { placeText, termFor } from "../../../base/topology-terms.ts";
import { type ClusterModel, clustersOf } from "../../../cluster/model/clusters.ts";
import { mean } from "../../../engine/variates.ts";
import type { NodePoolInput } from "../../../scenario/schema/topology.ts";
import type { Centre } from "../../../topology/topology.ts";
import type { Edit } from "../../manifests/edits.ts";
import type { Obstacle } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import { failuresBehind, type Situation } from "../fix.ts";
import { centresOf } from "../nodes.ts";
import { lossIn } from "../runbook-edits.ts";

/** A majority survives the loss of any one of this many places. */
const PLACES_MIN = 3;

interface FurtherCentre {
  readonly name: string;
  /** Such as `zone c` or `a new zone c`. */
  readonly text: string;
  readonly isNew: boolean;
}

export interface FurtherPlaces {
  readonly centres: readonly FurtherCentre[];
  /** The edits that add the new centres to the topology, without nodes. */
  readonly edits: readonly Edit[];
  readonly assumes: string | undefined;
  /** Returns what a centre has in common with those that fail together with it. */
  readonly placeOf: (centre: Centre) => number;
}

/** `used` are the centres that can have members. Returns undefined if they suffice, or if the failure takes no whole place. */
export function furtherPlaces(
  situation: Situation,
  cluster: ClusterModel,
  used: readonly Centre[],
): FurtherPlaces | Obstacle | undefined {
  const { files, model } = situation;
  const { topology, network } = model;
  const losses = failuresBehind(situation).flatMap((failure) => lossIn(failure, topology) ?? []);
  const [home] = used;
  if (home === undefined || losses.length === 0) return undefined;
  const domain = losses.some(({ centres }) => centres.length > 1) ? "site" : "centre";
  const placeOf = (centre: Centre): number => (domain === "site" ? centre.site : centre.id);
  const usedPlaces = new Set(used.map(placeOf));
  const missingCount = PLACES_MIN - usedPlaces.size;
  if (missingCount <= 0) return undefined;
  if (sitesOf(files).length === 0)
    return { obstacle: "A third place for a quorum needs the nodes in spec.topology, and not Node objects." };

  const unused = topology.centres
    .filter(({ id }) => cluster.centres.includes(id) && !network.standby?.includes(id))
    // The simulated model can have a centre from a change that was dropped since.
    .filter((centre) => !usedPlaces.has(placeOf(centre)) && centreNamesOf(files).includes(centre.name))
    .toSorted((a, b) => Number(b.site === home.site) - Number(a.site === home.site))
    .filter((centre, index, all) => all.findIndex((other) => placeOf(other) === placeOf(centre)) === index);
  const centreText = (name: string): string => placeText(termFor("centre", model.terms), name);
  const centres = unused
    .slice(0, missingCount)
    .map(({ name }) => ({ name, text: centreText(name), isNew: false }));
  if (centres.length === missingCount) return { centres, edits: [], assumes: undefined, placeOf };
  // An earlier change has added a place that the simulated model still lacks.
  if (centreNamesOf(files).length > topology.centres.length) return undefined;

  const term = termFor(domain, model.terms);
  if (areNamedOneByOne(situation, used, domain))
    return {
      obstacle: `A third ${term} for the quorum would never fail, because the failures name each ${term}. Use ${domain === "site" ? "--each-failure" : "the scope eachCentre"} instead.`,
    };
  let edited = files.with(pinnedEtcd(situation, cluster));
  while (centres.length < missingCount) {
    const { name, site, edits } = domain === "site" ? newSite(edited) : newCentre(edited, home);
    edited = edited.with(edits);
    edited = edited.with([
      ...linksOf(name, { ...situation, files: edited }),
      ...joining(edited, cluster, name, site),
    ]);
    centres.push({ name, text: `a new ${placeText(term, domain === "site" ? site : name)}`, isNew: true });
  }
  const assumes = `the new ${term} has the latency of the slowest link between the others`;
  return { centres, edits: edited.edits.slice(files.edits.length), assumes, placeOf };
}

/** Returns the edits that give a centre `count` nodes like those of a pool, and the name of their pool. */
export function nodesLike(files: EditedFiles, centre: string, poolName: string, count: number) {
  const [now, original] = [files, files.original].map((version) =>
    centresOf(version).find((other) => other.centre === centre),
  );
  const { pools, path } = present(now, "the centre is in the topology");
  const template = centresOf(files)
    .flatMap((other) => other.pools)
    .find(({ name }) => name === poolName);
  const name = original?.pools.some((pool) => pool.name === poolName) ? `${poolName}-quorum` : poolName;
  if (template === undefined || pools.some((pool) => pool.name === name)) return undefined;
  const { min, max, stock: _, procurement: __, ...machine } = template;
  const limits = {
    ...(min !== undefined && { min: count }),
    ...(max !== undefined && { max: Math.max(max, count) }),
  };
  const pool: NodePoolInput = { ...machine, name, count, ...limits };
  return { name, edits: files.set(path.slice(0, -1), { nodePools: [...pools, pool] }) };
}

/** Such failures stand for the loss of any place, but would spare a new one. */
function areNamedOneByOne(
  { files, model }: Situation,
  used: readonly Centre[],
  domain: "site" | "centre",
): boolean {
  const { failures = [] } = files.opened.parsed.scenario.spec;
  const names = new Set(
    used.map(({ name, site }) => (domain === "site" ? model.topology.sites[site]?.name : name)),
  );
  return names.size > 1 && [...names].every((name) => failures.some(({ scope }) => scope[domain] === name));
}

/** By default, the members of etcd are dealt out over all centres, so a new centre would move one unannounced. */
function pinnedEtcd({ files, model }: Situation, cluster: ClusterModel): Edit[] {
  const { isManaged, etcd } = cluster.model.controlPlane;
  const names = etcd.members.flatMap(({ centre, isLearner }) =>
    isLearner ? [] : model.topology.centres[centre]?.name,
  );
  const path = [...files.controlPlaneOf(cluster.model.cluster ?? 0), "etcd"];
  if (isManaged || files.field([...path, "members"]) !== undefined) return [];
  // Members on nodes stay where they are.
  if (names.length === 0 || names.includes(undefined)) return [];
  const members = Object.fromEntries(
    names.map((name) => [name, names.filter((other) => other === name).length]),
  );
  return files.set(path, { members });
}

/** After `eu-west-1a` and `eu-west-1b` comes `eu-west-1c`. */
function newCentre(files: EditedFiles, home: Centre) {
  const site = present(sitesOf(files)[home.site], "a centre has a site");
  const last = present(site.centres.at(-1), "a site has a centre").name;
  const successor = last.replace(/(?<![a-z])[a-y]$|[0-8]$/, (end) =>
    String.fromCharCode(end.charCodeAt(0) + 1),
  );
  const name = unusedName(files, successor === last ? `${site.name}-quorum` : successor);
  const edits = files.set(["topology", "sites", home.site, "centres", site.centres.length], { name });
  return { name, site: site.name, edits };
}

function newSite(files: EditedFiles) {
  const { length } = sitesOf(files);
  const site = unusedName(files, `site-${length + 1}`);
  const name = unusedName(files, `${site}a`);
  // The centres have the spelling of the user's file, which only a path of its own gets.
  const path = ["topology", "sites", length];
  const edits = files.set(path, { name: site });
  return { name, site, edits: [...edits, ...files.with(edits).set([...path, "centres", 0], { name })] };
}

function unusedName(files: EditedFiles, wanted: string): string {
  const taken = [...centreNamesOf(files), ...sitesOf(files).map(({ name }) => name)];
  return taken.includes(wanted) ? unusedName(files, `${wanted}-new`) : wanted;
}

/** The default latency could be lower than the stated ones. */
function linksOf(added: string, { files, model: { topology } }: Situation): Edit[] {
  const { links = [] } = files.edited().parsed.scenario.spec.topology ?? {};
  const siteOf = (centre: string | undefined): number =>
    sitesOf(files).findIndex(({ centres }) => centres.some(({ name }) => name === centre));
  const nameOf = (id: number) => topology.centres[id]?.name;
  const stated = links.flatMap(({ between, from = between?.[0], to = between?.[1], ...traits }) => {
    const link = topology.links.find((other) => nameOf(other.from) === from && nameOf(other.to) === to);
    return link ? { traits, isWithinSite: siteOf(from) === siteOf(to), oneWayUs: mean(link.oneWayUs) } : [];
  });
  return centreNamesOf(files)
    .filter((name) => name !== added)
    .flatMap((name) => {
      const alike = stated.filter(({ isWithinSite }) => isWithinSite === (siteOf(name) === siteOf(added)));
      const [slowest] = alike.sort((a, b) => b.oneWayUs - a.oneWayUs);
      return slowest ? { between: [name, added], ...slowest.traits } : [];
    })
    .flatMap((link, index) => files.set(["topology", "links", links.length + index], link));
}

/** Every centre must belong to a cluster. */
function joining(files: EditedFiles, cluster: ClusterModel, centre: string, site: string): Edit[] {
  const path = ["clusters", cluster.model.cluster ?? 0];
  const listed = files.field([...path, "centres"]);
  return Array.isArray(listed) && !listed.includes(site)
    ? files.set(path, { centres: [...listed, centre] })
    : [];
}

/** Returns the cluster in which the requests have failed, or else the first. */
export function clusterIn({ model, cause }: Situation): ClusterModel {
  const clusters = clustersOf(model);
  return present(
    clusters.find(({ name }) => name === cause?.cluster) ?? clusters[0],
    "a model has a cluster",
  );
}

function sitesOf(files: EditedFiles) {
  return files.edited().parsed.scenario.spec.topology?.sites ?? [];
}

function centreNamesOf(files: EditedFiles): string[] {
  return centresOf(files).map(({ centre }) => centre);
}
