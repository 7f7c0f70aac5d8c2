/** Turns the releases of one environment into the input of a check. What cannot be used is named, and stops nothing. */

import type { Omission, OmissionType, Problem } from "../base/problem.js";
import { isDeepEqual, isMapping } from "../base/units/plain-data.js";
import { isMeshObject } from "../kube/api/meshes.js";
import { Field } from "../kube/read/field.js";
import { omissionAt, omittedPath } from "../kube/read/omissions.js";
import { formatProblem, Problems, strictErrors } from "../kube/read/problems.js";
import type { YamlDocument } from "../kube/read/yaml-document.js";
import { workloadKindOf } from "../kube/rules/workload-kinds.js";
import { keyOfManifest } from "../remedies/manifests/edits.js";
import { textAt } from "../repository/deployers/context.js";
import { readerOf } from "../repository/deployers/registry.js";
import { sourceFolder } from "../repository/environments.js";
import { type Blocked, uncheckedDeployer } from "../repository/expand.js";
import type { Release } from "../repository/types.js";
import { isManifest, readWithGroups } from "../scenario/init/manifests.js";
import { CHECK_READING } from "./input.js";
import { hasWorkload, unreadObjects } from "./unread.js";

export interface ReadReleases {
  readonly documents: readonly YamlDocument[];
  readonly hasWorkload: boolean;
  readonly unread: readonly Omission[];
  /** Why objects are invalid. They are in `unread` too. */
  readonly errors: readonly Problem[];
  /** What `--strict` rejects besides. */
  readonly strictErrors: readonly Problem[];
  readonly notes: readonly Problem[];
}

export function readReleases(releases: readonly Release[], blocked: readonly Blocked[]): ReadReleases {
  const { distinct, replaced } = lastDefinitions(
    releases.flatMap(({ documents }) => documents).filter((one) => isManifest(one) && !readerOf(one.data)),
  );
  const invalid = new Map<YamlDocument, readonly Problem[]>();
  for (;;) {
    const documents = distinct.filter((document) => !invalid.has(document));
    const problems = new Problems();
    const { objects } = readWithGroups(documents, problems, {
      ...CHECK_READING,
      listsOmissions: true,
    });
    if (problems.hasErrors) {
      for (const [document, errors] of culprits(documents, problems.errors())) invalid.set(document, errors);
      continue;
    }
    const omissions = problems.omissions();
    const gaps = [
      ...releases.flatMap(gapsOf),
      ...blocked.flatMap((one) =>
        releases.includes(one.parent) ? uncheckedDeployer(one.document, one.reason) : [],
      ),
    ];
    return {
      documents,
      hasWorkload: hasWorkload(objects),
      unread: [
        ...gaps,
        ...replaced,
        ...[...invalid].map(([document, errors]) => invalidEntry(document, errors)),
        ...unreadObjects({ documents, objects, omissions }),
      ],
      errors: [...invalid.values()].flat(),
      strictErrors: [
        ...gaps.filter(({ affectsVerdict }) => affectsVerdict).map(gapError),
        ...strictErrors(problems.list()),
      ],
      notes: problems.list().filter(({ omissions }) => omissions === undefined),
    };
  }
}

function gapsOf({ failure, gaps, deployer, source }: Release): readonly Omission[] {
  if (failure === undefined) return gaps;
  if (deployer !== undefined) return [uncheckedDeployer(deployer.document, failure)];
  const values = source.kind === "chart" ? source.values.findLast((one) => one.type === "file") : undefined;
  const entry = omittedPath(sourceFolder(source), failure);
  return [values === undefined ? entry : { ...entry, subject: `${entry.subject} with ${values.file}` }];
}

/** As in a cluster, an object that is applied twice has its last definition. */
function lastDefinitions(documents: readonly YamlDocument[]) {
  const byKey = new Map<unknown, YamlDocument>();
  const replaced: Omission[] = [];
  for (const document of documents) {
    const { data } = document;
    // The reader needs all definitions of Istio's objects, to name the Services that they disagree about.
    const isKept = textAt(data, "metadata", "name") === "" || isMeshObject({ kind: textAt(data, "kind") });
    const key = isMapping(data) && !isKept ? keyOfManifest(data) : document;
    const earlier = byKey.get(key);
    byKey.set(key, document);
    if (earlier === undefined || typeOf(earlier) === "feature" || isDeepEqual(earlier.data, data)) continue;
    const reason = `it is defined twice, and only the definition in ${document.file} was checked`;
    replaced.push(omissionAt(nameOf(earlier), reason));
  }
  return { distinct: [...byKey.values()], replaced };
}

/** An error names only its file. If no document has it by itself, all documents of that file are left out. */
function culprits(
  documents: readonly YamlDocument[],
  errors: readonly Problem[],
): [YamlDocument, Problem[]][] {
  const files = new Set(errors.map(({ file }) => file));
  const suspects = documents.filter(({ file }) => files.has(file));
  const alone = suspects.flatMap((document): [YamlDocument, Problem[]][] => {
    const problems = new Problems();
    readWithGroups([document], problems, CHECK_READING);
    return problems.hasErrors ? [[document, problems.errors()]] : [];
  });
  return alone.length > 0
    ? alone
    : (suspects.length > 0 ? suspects : documents).map((one) => [one, [...errors]]);
}

function gapError({ file, subject, message }: Omission): Problem {
  return { file, path: "", message: `${subject} is not checked: ${message}`, severity: "error" };
}

function invalidEntry(document: YamlDocument, errors: readonly Problem[]): Omission {
  const [first = ""] = errors.map(formatProblem);
  return omissionAt(nameOf(document), `it is not valid: ${first.replace(/\.$/, "")}`, typeOf(document));
}

function nameOf(document: YamlDocument): Field {
  return Field.root(document, new Problems()).in("metadata", "name");
}

function typeOf({ data }: YamlDocument): OmissionType {
  const kind = textAt(data, "kind");
  if (kind === "Service") return "service";
  return workloadKindOf(kind) === undefined ? "feature" : "workload";
}
