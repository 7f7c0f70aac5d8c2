/** The built-in application profiles, and those that a scenario adds. */

import { readYaml } from "../../kube/read/yaml-reader.ts";
import { PROFILES_BY_PRODUCT } from "../../products/lists/profiles.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { pathBeside } from "../paths.ts";
import { type ApplicationProfile, applicationProfile } from "../schema/applications.ts";
import { addProblem, checkShape } from "../shape.ts";
import type { BuiltInProfile } from "./built-in-profile.ts";
import { LISTED_MEMBERS } from "./listed-members.ts";

/** Detection tries the profiles in this order. */
export const BUILT_IN_PROFILES: readonly BuiltInProfile[] = [
  ...Object.values(PROFILES_BY_PRODUCT).flat(),
  LISTED_MEMBERS,
].sort((a, b) => a.rank - b.rank);

export function builtInProfile(name: string | undefined): BuiltInProfile | undefined {
  return BUILT_IN_PROFILES.find((profile) => profile.name === name);
}

/** For the messages about what a store with a master for each shard cannot do. */
export function titlesWithShardMasters(): string {
  return BUILT_IN_PROFILES.flatMap(({ title, hasShardMasters }) => (hasShardMasters ? title : [])).join(
    " or ",
  );
}

/** Returns the profiles in the files of `spec.applications.profiles`, followed by the built-in ones. */
export function loadProfiles(
  paths: readonly string[],
  { file, from, place, problems }: ObjectContext,
): ApplicationProfile[] {
  const own = paths.flatMap((path, index) => {
    const profileFile = pathBeside(file, path);
    const text = from.readFile(profileFile);
    const errorsBefore = problems.errorCount;
    const documents = text === undefined ? [] : [...readYaml(text, profileFile, problems)];
    if (documents.length === 0 && problems.errorCount === errorsBefore) {
      const message = "expected a file with an ApplicationProfile";
      addProblem(place, ["applications", "profiles", index], { message, value: path }, problems);
    }
    return documents.flatMap((document) => {
      const read = checkShape(applicationProfile, document.data, { document, at: [] }, problems);
      return read === undefined ? [] : [{ name: read.metadata.name, ...read.spec }];
    });
  });
  return [...own, ...BUILT_IN_PROFILES.filter(({ name }) => own.every((profile) => profile.name !== name))];
}
