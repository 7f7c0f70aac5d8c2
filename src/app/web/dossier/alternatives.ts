/** Finds the alternatives of a study among its files, by the names that `init --sites` gives them. */

import { commandLine } from "../../../base/command-line.ts";
import { textAt } from "../../../base/units/plain-data.ts";
import { Problems } from "../../../kube/read/problems.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { readYaml } from "../../../kube/read/yaml-reader.ts";
import type { Alternative } from "../../../report/print/dossier.ts";
import { GENERATED_FILE } from "../messages.ts";

export interface StudyAlternative extends Omit<Alternative, "outcome"> {
  /** One scenario to run, or the study and the layouts to compare it with. */
  readonly paths: readonly string[];
  readonly eachFailure: boolean;
}

interface Kind extends Pick<Alternative, "topic" | "title" | "question"> {
  readonly files: RegExp;
  readonly verb: "run" | "compare";
  readonly eachFailure?: true;
}

/** The commands are those in the first comment of the study. */
const KINDS: readonly Kind[] = [
  {
    topic: "wayBack",
    title: "The way back",
    question: "After a disaster, do we return to normal operation?",
    files: /^way-back\.yaml$/,
    verb: "run",
  },
  {
    topic: "slow",
    title: "A slow centre",
    question: "What happens if a centre is slow instead of down?",
    files: /^slow-centre\.yaml$/,
    verb: "run",
  },
  {
    topic: "damage",
    title: "Damaged data",
    question: "After a wrong DELETE or ransomware, when are we back, and what is lost?",
    files: /^damaged-data\.yaml$/,
    verb: "run",
  },
  {
    topic: "clusters",
    title: "Layouts of the clusters",
    question: "Would several clusters do better, and at what price?",
    files: /^(standby|cluster-per-centre)\.yaml$/,
    verb: "compare",
  },
  {
    topic: "etcd",
    title: "Layouts of etcd",
    question: "Where should the members of etcd be?",
    files: /^etcd(-\d+)+\.yaml$/,
    verb: "compare",
    eachFailure: true,
  },
];

/** `path` is the scenario that is shown. Only a study has alternatives. */
export function alternativesOf(path: string, files: readonly TextFile[]): StudyAlternative[] {
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  if (path !== folder + GENERATED_FILE) return [];
  return KINDS.flatMap(({ files: pattern, verb, eachFailure = false, ...words }) => {
    const ofStudy = files
      .filter((file) => file.path.startsWith(folder) && pattern.test(file.path.slice(folder.length)))
      .filter(extendsStudy)
      .map((file) => file.path)
      // This is the order in which they are generated, however the folder was listed.
      .sort((a, b) => (a < b ? 1 : -1));
    if (ofStudy.length === 0) return [];
    const paths = verb === "compare" ? [path, ...ofStudy] : ofStudy;
    const names = paths.map((other) => other.slice(folder.length));
    const command = commandLine([verb, ...names, ...(eachFailure ? ["--each-failure"] : [])]);
    return { ...words, paths, eachFailure, command };
  });
}

/** A file that cannot be read counts, so that it is listed with its errors. */
function extendsStudy({ path, text }: TextFile): boolean {
  const problems = new Problems();
  const [document] = readYaml(text, path, problems);
  return (
    problems.hasErrors || textAt(document?.data, "spec", "extends").replace(/^\.\//, "") === GENERATED_FILE
  );
}
