/** The sites of an outage study, as the user names them. */
import { present } from "../../../base/assert.ts";
import type { DisplayNames } from "../../../base/display-names.ts";
import { NAME_PATTERN } from "../../../base/name-pattern.ts";
import type { EtcdMembers } from "../../designs/arrangement.ts";
import { hashedName, type Named, named } from "../name.ts";

export interface Site {
  readonly name: string;
  readonly centres: readonly string[];
  /** The entries of `spec.displayNames` for the site and its centres. */
  readonly displayNames?: DisplayNames;
}

/** A study lists and fails the link between every two centres, and nine centres have 36. */
const CENTRES_MAX = 9;
/** A centre's name is part of the names of its nodes, which are label values of at most 63 characters. */
const NAME_LENGTH_MAX = 40;

/** Reads texts such as `city=a,b`, one for each site. Each error begins with its text. */
export function parseSites(texts: readonly string[]): Site[] | { readonly errors: string[] } {
  const sites: Site[] = [];
  const errors: string[] = [];
  for (const text of texts.length === 0 ? [""] : texts) {
    const [name = "", list = "", ...rest] = text.split(/[=＝]/).map((part) => part.trim());
    const site = siteOf(name, list.split(/[,，、]/));
    const isSite = name !== "" && list !== "" && rest.length === 0;
    const expected = isSite
      ? problemsOf(site, sites).map((problem) => problem.expected)
      : ["one site and its centres, such as city=a,b"];
    errors.push(...expected.map((what) => `${JSON.stringify(text)}: expected ${what}`));
    if (isSite) sites.push(site);
  }
  return errors.length > 0 ? { errors } : sites;
}

export function centresOf(sites: readonly Site[]): string[] {
  return sites.flatMap(({ centres }) => centres);
}

/** The main site comes first. */
export function homeOf([home]: readonly Site[]): Site {
  return present(home, "a study has a site");
}

/** Gives every site a member before any gets a second, and likewise every centre. */
export function spreadMembers(sites: readonly Site[], count = 3): EtcdMembers {
  const centres = centresOf(sites);
  const bySite = centres.flatMap((_, nth) => sites.flatMap((site) => site.centres[nth] ?? []));
  const withExtra = (count < centres.length ? bySite : centres).slice(0, count % centres.length);
  const each = Math.floor(count / centres.length);
  return Object.fromEntries(centres.map((centre) => [centre, each + Number(withExtra.includes(centre))]));
}

export function siteOf(text: string, centreTexts: readonly string[]): Site {
  const site = placeOf(text, "site");
  const centres = centreTexts.map((centre) => placeOf(centre.trim(), "centre"));
  const entries = [site, ...centres].flatMap(({ kind, name, label }) =>
    label === name ? [] : [[`${kind}/${name}`, label]],
  );
  return {
    name: site.name,
    centres: centres.map(({ name }) => name),
    ...(entries.length > 0 && { displayNames: Object.fromEntries(entries) }),
  };
}

/** `DC 1` becomes `dc-1`, like a name in a table of services. A text that is no name stays, for {@link problemsOf}. */
function placeOf(text: string, kind: "site" | "centre"): Named & { readonly kind: string } {
  const stem = kind === "site" ? "site" : "dc";
  const found = NAME_PATTERN.test(text) ? undefined : named(text, stem);
  if (found === undefined) return { kind, name: text, label: text };
  return { kind, ...found, ...(found.name.length > NAME_LENGTH_MAX && { name: hashedName(text, stem) }) };
}

export interface SiteProblem {
  readonly part: "name" | "centres";
  readonly expected: string;
}

export function problemsOf(
  { name, centres, displayNames = {} }: Site,
  earlier: readonly Site[],
): SiteProblem[] {
  if (centresOf(earlier).length + centres.length > CENTRES_MAX)
    return [{ part: "centres", expected: `at most ${CENTRES_MAX} centres in all` }];
  const taken = earlier.flatMap((site) => [site.name, ...site.centres]);
  // A step names a site or a centre in the same field, which is unambiguous only if both mean the same place.
  const names = centres.join() === name ? centres : [name, ...centres];
  return names.flatMap((one, index): SiteProblem | [] => {
    const part = index === 0 ? "name" : "centres";
    if (!NAME_PATTERN.test(one) || one.length > NAME_LENGTH_MAX)
      return {
        part,
        expected: `a name of up to ${NAME_LENGTH_MAX} lower-case letters, digits and "-" in place of ${JSON.stringify(one)}`,
      };
    const isTaken = taken.includes(one) || names.indexOf(one) < index;
    const shown = displayNames[`centre/${one}`] ?? displayNames[`site/${one}`] ?? one;
    return isTaken
      ? { part, expected: `a name of its own for each site and centre, but "${shown}" occurs twice` }
      : [];
  });
}
