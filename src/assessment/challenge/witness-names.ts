/**
 * Only the challenge knows which witnesses it writes, but a collision should be refused before it runs. A command therefore
 * claims each existing file that has the name of a possible witness, such as `zk-in-a.yaml`, and no copy such as
 * `zk-in-a-mine.yaml`.
 */
import { STATE_NAMES } from "../../base/metrics/cluster-state.ts";
import { SIMPLIFICATION_NAMES } from "../../base/simplification-names.ts";
import type { Model } from "../../cluster/model/model.ts";
import { fileSource } from "../../kube/read/files.ts";
import { doubtFile, stateFile, WITNESS_FOLDER, witnessFile } from "./witness.ts";

/** Returns the files of a results folder that a challenge of these models may want to write. */
export function possibleWitnesses(folder: string, models: readonly Model[]): string[] {
  const existing = fileSource(folder).list(WITNESS_FOLDER) ?? [];
  if (existing.length === 0) return [];
  const subjects = new Set([
    "",
    ...models.flatMap(({ objects }) => objects.map(({ metadata }) => metadata.name)),
  ]);
  const places = models.flatMap(({ topology: { sites, centres, racks, nodes } }) =>
    [sites, centres, racks, nodes].flat().map(({ name }) => name),
  );
  const isPossible = (name: string): boolean => {
    // A layout, a variant or a month is a prefix.
    const file = unnumbered(`${WITNESS_FOLDER}/${name.replace(/^.*\.(?=[^.]+\.yaml$)/, "")}`);
    const named = [...subjects].filter((subject) => file.includes(subject.replaceAll(/[^a-z0-9]+/g, "-")));
    return named.some((subject) => filesOf(subject, places).some((wanted) => unnumbered(wanted) === file));
  };
  return existing.filter(isPossible).map((name) => `${WITNESS_FOLDER}/${name}`);
}

function filesOf(name: string, places: readonly string[]): string[] {
  const of = `workload/${name}`;
  return [
    ...places.map((place) => witnessFile(of, place, new Set())),
    ...SIMPLIFICATION_NAMES.map((doubt) => doubtFile(of, doubt, new Set())),
    ...STATE_NAMES.map((state) => stateFile(of, state)),
  ];
}

/** A name that is taken gets a number, and a plan has other numbers of nodes than its scenario. */
function unnumbered(file: string): string {
  return file.replace(/(?:-\d+)+\.yaml$/, ".yaml");
}
