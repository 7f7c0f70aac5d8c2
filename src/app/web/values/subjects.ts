/** Says what a value of a scenario belongs to, such as a node pool or a store, with the names that the user gave. */

import { present } from "../../../base/assert.ts";
import { type DisplayNames, displayNameOf } from "../../../base/display-names.ts";
import { selectorsText } from "../../../base/failures/failure-selectors.ts";
import { isDeepEqual, mappingAt, valueAt } from "../../../base/units/plain-data.ts";
import { capitalised, listText, nameText } from "../../../base/words.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { RANSOMWARE } from "../../../scenario/init/study/placeholder-table.ts";
import { selectorsOf } from "../../../scenario/objectives.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";

type Objective = NonNullable<ScenarioSpec["objectives"]>[number];

/** Both are "" for a value that stands alone. */
export interface Row {
  /** The heading of the table's first column. */
  readonly table: string;
  readonly subject: string;
}

/** The lists that `init` writes. A centre also fails if it is cut off. */
const USUAL_FAILURES = new Map([
  ["anyNode", "A node fails"],
  ["anyNode,anyLink,anyCentre,anyIsolation", "A node, link or centre fails"],
  ["anyLink,anyCentre,anyIsolation", "A link or a centre fails"],
]);

const ALONE: Row = { table: "", subject: "" };

export function rowOf(spec: ScenarioSpec, path: YamlPath, names: DisplayNames): Row {
  const [first = 0, second = 0, third = 0] = path.filter((step) => typeof step === "number");
  switch (path[0]) {
    case "objectives": {
      const objective = present(spec.objectives?.[first], "the path leads to an objective");
      const { of = "*" } = objective;
      const failures = failuresText(objective, names);
      return { table: "Failure", subject: of === "*" ? failures : `${failures}: ${shownName(of, names)}` };
    }
    case "topology":
      if (path[1] === "sites")
        return { table: "Place", subject: poolText(spec, [first, second, third], names) };
      return path[1] === "links" ? { table: "Links", subject: linkText(spec, first, names) } : ALONE;
    case "applications":
      return { table: "Store", subject: storeText(spec.applications?.rules?.[first]?.of, names) };
    case "data":
      return {
        table: path.includes("backup") || path.includes("delayedReplica") ? "Backup of" : "Store",
        subject: storeText(spec.data?.[first]?.of, names),
      };
    default:
      return ALONE;
  }
}

export function failuresText(objective: Objective, names: DisplayNames): string {
  const under = [objective.under ?? []].flat();
  if (under.includes(RANSOMWARE)) return "A wrong DELETE or ransomware";
  const sites = under.flatMap((one) => (typeof one === "object" && "site" in one && one.site) || []);
  if (sites.length === under.length)
    return `Site ${sites.map((site) => placeName(site, names)).join(" or ")} is lost`;
  const usual = USUAL_FAILURES.get(under.join());
  if (usual !== undefined) return usual;
  return capitalised(selectorsText(present(selectorsOf(objective), "it names failures"), undefined, true));
}

export function shownName(of: string, names: DisplayNames): string {
  return displayNameOf(fullReference(of), names) || nameText(of);
}

/** Tells apart the places of one subject that have different values. */
export function ownerOf(spec: ScenarioSpec, path: YamlPath, names: DisplayNames): string {
  const parent = mappingAt(valueAt(spec, path.slice(0, -1)));
  if (Array.isArray(parent.between)) return parent.between.map((end) => placeName(end, names)).join("–");
  if (path.at(-2) === "from") {
    const { service, host } = mappingAt(valueAt(spec, path.slice(0, -2)));
    return `${placeName(String(path.at(-1)), names)} to ${shownName(`service/${service ?? host}`, names)}`;
  }
  if (parent.service !== undefined && path[0] === "workload")
    return shownName(`service/${parent.service}`, names);
  const store = Object.values(parent).flatMap((step) => valueAt(step, ["of"]) ?? [])[0];
  const index = path.findIndex(Number.isInteger);
  const item = valueAt(spec, [...path.slice(0, index + 1), "name"]) ?? `entry ${Number(path[index]) + 1}`;
  return store === undefined ? String(item) : shownName(String(store), names);
}

function placeName(name: string, names: DisplayNames): string {
  return displayNameOf(`site/${name}`, names) || displayNameOf(`centre/${name}`, names) || name;
}

/** The centres of a site share their fields for as long as they have the same pool. */
function poolText(
  spec: ScenarioSpec,
  [site, centre, index]: readonly [number, number, number],
  names: DisplayNames,
): string {
  const { name, centres = [] } = present(spec.topology?.sites?.[site], "the path leads to a site");
  const pools = centres[centre]?.nodePools ?? [];
  const isShared = centres.every((one) => isDeepEqual(one.nodePools?.[index], pools[index]));
  const poolCentres = isShared ? centres : centres.slice(centre, centre + 1);
  const [ofSite, ofCentres] = [
    placeName(name, names),
    listText(poolCentres.map((one) => placeName(one.name, names))),
  ];
  const place = ofSite === ofCentres ? ofSite : `${ofSite}: ${ofCentres}`;
  const hasOthers = pools.length > 1 || valueAt(spec, ["extends"]) !== undefined;
  return hasOthers ? `${place}, pool ${pools[index]?.name}` : place;
}

function linkText({ topology }: ScenarioSpec, index: number, names: DisplayNames): string {
  const siteOf = (end: string): string =>
    topology?.sites?.find(({ centres }) => centres?.some(({ name }) => name === end))?.name ?? end;
  const sites = [...new Set(topology?.links?.[index]?.between?.map(siteOf))];
  return `${sites.length > 1 ? "Between" : "Within"} ${listText(sites.map((site) => placeName(site, names)))}`;
}

function storeText(of: string | readonly string[] = [], names: DisplayNames): string {
  return listText([of].flat().map((one) => shownName(one, names)));
}
