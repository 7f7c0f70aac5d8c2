/** Turns the releases of one environment into the input of a check. What cannot be used is named, and stops nothing. */

import type { Omission, Problem } from "../base/problem.ts";
import { omissionAt } from "../kube/read/omissions.ts";
import { formatProblem, Problems, strictErrors } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { deployedBy, nameField, omissionTypeOf } from "../repository/deployed.ts";
import type { Blocked } from "../repository/expand.ts";
import type { Release } from "../repository/types.ts";
import { readWithGroups } from "../scenario/init/manifests.ts";
import { CHECK_READING } from "./input.ts";
import { hasWorkload, unreadObjects } from "./unread.ts";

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
  const { documents: distinct, gaps, replaced } = deployedBy(releases, blocked);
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
        ...gaps.filter(({ affectsVerdict, isUndecoded }) => affectsVerdict && !isUndecoded).map(gapError),
        ...strictErrors(problems.list()),
      ],
      notes: problems.list().filter(({ omissions }) => omissions === undefined),
    };
  }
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
  return omissionAt(
    nameField(document),
    `it is not valid: ${first.replace(/\.$/, "")}`,
    omissionTypeOf(document),
  );
}
