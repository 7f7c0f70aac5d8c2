/** Reads the rows of the form for the sites, which may be half typed. */
import { capitalised } from "../../../base/words.ts";
import {
  centresOf,
  problemsOf,
  type Site,
  siteOf,
  spreadMembers,
} from "../../../scenario/init/study/sites.ts";

export interface SiteRow {
  readonly name: string;
  /** With commas between them. */
  readonly centres: string;
}

export type RowErrors = Partial<Record<keyof SiteRow, string>>;

export interface SketchedSite {
  readonly name: string;
  readonly centres: readonly { readonly name: string; readonly members: number }[];
}

const SUGGESTED = ["city=a,b", "remote=far"];

/** Each site is `SITE=CENTRE,CENTRE`. Without any, the form suggests two sites with three centres. */
export function siteRowsOf(sites: readonly string[]): SiteRow[] {
  return (sites.length > 0 ? sites : SUGGESTED).map(rowOf);
}

export function rowOf(site: string): SiteRow {
  const [name = "", centres = ""] = site.split(/[=＝]/);
  return { name, centres: centres.replaceAll(",", ", ") };
}

/** Returns each site as `SITE=CENTRE,CENTRE`. The rows must have no errors. */
export function sitesOf(rows: readonly SiteRow[]): string[] {
  return rows.filter(isUsed).map((row) => `${row.name.trim()}=${centresIn(row).join(",")}`);
}

export function errorsOf(rows: readonly SiteRow[]): RowErrors[] {
  const earlier: Site[] = [];
  return rows.map((row, index) => {
    if (!isUsed(row, index)) return {};
    const [name, centres] = [row.name.trim(), centresIn(row)];
    const site = siteOf(name, centres);
    const problems = problemsOf(site, earlier);
    earlier.push(site);
    const errorOf = (part: keyof SiteRow, missing: string | false): RowErrors => {
      const expected = /[=＝]/.test(row[part])
        ? 'no "="'
        : problems.find((one) => one.part === part)?.expected;
      const error = missing || (expected && `expected ${expected}`);
      return error ? { [part]: `${capitalised(error)}.` } : {};
    };
    return {
      ...errorOf("name", name === "" && "enter the site's name"),
      ...errorOf("centres", centres.length === 0 && "enter at least one centre"),
    };
  });
}

/** Places etcd's members as the study will. Positions stand in for the names, which may still be empty or equal. */
export function sketchOf(rows: readonly SiteRow[]): SketchedSite[] {
  const used = rows.filter(isUsed);
  const sites = used.map((row, site) => ({
    name: "",
    centres: centresIn(row).map((_, nth) => `${site}/${nth}`),
  }));
  const members = centresOf(sites).length === 0 ? {} : spreadMembers(sites);
  return used.map((row, site) => ({
    name: row.name.trim(),
    centres: centresIn(row).map((name, nth) => ({ name, members: members[`${site}/${nth}`] ?? 0 })),
  }));
}

/** Says which loss takes the majority of etcd's members. */
export function quorumText(sites: readonly SketchedSite[]): string {
  const centres = sites.flatMap((site) => site.centres);
  const countIn = (some: SketchedSite["centres"]): number =>
    some.reduce((sum, { members }) => sum + members, 0);
  const isMajority = (some: SketchedSite["centres"]): boolean => 2 * countIn(some) > countIn(centres);
  if (centres.length < 2) return "With one centre, the study tries only the loss of a node.";
  const centre = centres.find((one) => isMajority([one]));
  const site = sites.length > 1 ? sites.find((one) => isMajority(one.centres)) : undefined;
  const place = centre ?? site;
  if (place !== undefined)
    return `If ${centre ? "centre" : "site"} ${place.name} is lost, etcd loses its quorum and must then be restored by hand.`;
  return `etcd keeps its quorum after the loss of any one ${sites.length > 1 ? "site" : "centre"}.`;
}

/** An added row that stays empty is no site. */
function isUsed({ name, centres }: SiteRow, index: number): boolean {
  return index === 0 || `${name}${centres}`.trim() !== "";
}

function centresIn({ centres }: SiteRow): string[] {
  return centres
    .split(/[,，、]/)
    .map((centre) => centre.trim())
    .filter((centre) => centre !== "");
}
