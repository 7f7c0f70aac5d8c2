/**
 * Collects the objects and fields that are not simulated, and turns them into few warnings. Whatever may change the results
 * gets one warning, at its first occurrence. The objects of harmless kinds are counted in a single warning.
 */

import type { Omission, OmissionType, Problem } from "../../base/problem.ts";
import { groupOf } from "./api-groups.ts";
import type { Field } from "./field.ts";
import { harmlessPart, omissionAt, passesStrict, topicOf } from "./omissions.ts";
import { formatProblem, type Problems } from "./problems.ts";
import type { KnownProducts } from "./products.ts";
import type { ReadOptions } from "./read-options.ts";
import { effectOf } from "./unmodelled.ts";

/** The places to which one warning applies. */
interface Occurrences {
  readonly first: Field;
  count: number;
  /** It has an entry for each place if `listsOmissions` is set, and is otherwise empty. */
  readonly omissions: Omission[];
}

export class IgnoredObjects {
  /**
   * True if the pods are only scheduled once, without simulating the cluster over time. See `ReadOptions`.
   */
  readonly schedulingOnly: boolean;
  /** Whether the scenario lists no call between workloads. */
  readonly withoutCalls: boolean;
  readonly #listsOmissions: boolean;
  readonly #products: KnownProducts;
  /** What may change the results, by the message of its warning. */
  readonly #effects = new Map<string, Occurrences>();
  /** The first field of each message. */
  readonly #mentions = new Map<string, Field>();
  /** The number of harmless objects of each kind. */
  readonly #harmlessCounts = new Map<string, number>();
  readonly #harmlessFiles = new Set<string>();
  /** It is empty unless `listsOmissions` is set. */
  readonly #harmless: Omission[] = [];

  constructor({
    products,
    schedulingOnly = false,
    withoutCalls = false,
    listsOmissions = false,
  }: ReadOptions) {
    this.schedulingOnly = schedulingOnly;
    this.withoutCalls = withoutCalls;
    this.#listsOmissions = listsOmissions;
    this.#products = products;
  }

  /** Returns true, and records a warning, if ignoring the object changes the results. */
  changesResults(object: Field, kind: string): boolean {
    const effect = this.schedulingOnly ? undefined : effectOf(object, kind, this.#products);
    if (effect === undefined) return false;
    this.note(
      object.at("kind"),
      `${kind} is not simulated: ${effect.text}`,
      effect.type,
      `it is not simulated, so ${effect.text}`,
    );
    return true;
  }

  /**
   * Records a warning. It is reported at its first occurrence, with the number of occurrences. `type` and `clause`
   * describe the object in a check's list of what was not checked.
   */
  note(field: Field, message: string, type: OmissionType = "feature", clause = message): void {
    const occurrences = this.#effects.getOrInsertComputed(message, () => ({
      first: field,
      omissions: [],
      count: 0,
    }));
    occurrences.count += 1;
    if (this.#listsOmissions) occurrences.omissions.push(omissionAt(field, clause, type));
  }

  /** Records a warning that neither `--strict` nor the verdict of a check counts, because it says nothing about one cluster. */
  mention(field: Field, message: string): void {
    if (!this.#mentions.has(message)) this.#mentions.set(message, field);
  }

  /** Counts an object that has no effect on the simulation. */
  count(object: Field, kind: string, reason?: string): void {
    this.#harmlessCounts.set(kind, (this.#harmlessCounts.get(kind) ?? 0) + 1);
    this.#harmlessFiles.add(object.file);
    const known = this.#products.customKind(groupOf(object.at("apiVersion").value), kind);
    this.list(object, reason ?? known?.harmless ?? "as it is written, it has no effect on a failure");
  }

  /** Records a harmless object for the inventory, without a warning. */
  list(object: Field, reason: string): void {
    if (this.#listsOmissions) this.#harmless.push(harmlessPart(object, reason));
  }

  /** Takes back the count of an object that turned out to be read. */
  discount(kind: string): void {
    const count = this.#harmlessCounts.get(kind) ?? 0;
    if (count > 1) this.#harmlessCounts.set(kind, count - 1);
    else this.#harmlessCounts.delete(kind);
  }

  report(problems: Problems): void {
    for (const [message, { first, omissions, count }] of this.#effects) {
      const countText = count === 1 ? "" : ` (${count} occurrences, this is the first)`;
      first.problem(`${message}${countText}`, {
        warning: "unsimulatedObject",
        hideValue: true,
        omissions,
        topic: topicOf(first),
        passesStrict: passesStrict(first),
      });
    }
    for (const [message, first] of this.#mentions)
      first.problem(message, { warning: "unsimulatedHelp", hideValue: true });
    for (const omission of this.#harmless) problems.addOmission(omission);
    if (this.#harmlessCounts.size === 0) return;
    const counts = [...this.#harmlessCounts].map(([kind, count]) => `${count} ${kind}`).join(", ");
    const file = commonPath([...this.#harmlessFiles]);
    const ignoredKinds = [...this.#harmlessCounts.keys()];
    problems.add({
      file,
      path: "",
      message: `${IGNORED}: ${counts}`,
      severity: "warning",
      warning: "harmlessKind",
      ignoredKinds,
    });
  }
}

const IGNORED = "ignored (deciding nothing in the simulation)";

/** Joins the warnings about the ignored kinds of several inputs, which may have many objects in common. */
export function joinedIgnoredKinds(problems: readonly Problem[]): Problem[] {
  if (new Set(problems.map(formatProblem)).size <= 1) return problems.slice(0, 1);
  const kinds = new Set(problems.flatMap(({ ignoredKinds = [] }) => ignoredKinds));
  const file = commonPath([...new Set(problems.map((problem) => problem.file))]);
  return [
    {
      file,
      path: "",
      message: `${IGNORED}: ${[...kinds].join(", ")}`,
      severity: "warning",
      warning: "harmlessKind",
    },
  ];
}

/** Returns the only file, or the deepest folder that contains all the files. */
function commonPath(files: readonly string[]): string {
  const [first = ""] = files;
  if (files.length === 1) return first;
  const steps = first.split("/").slice(0, -1);
  const folders = steps.map((_, depth) => `${steps.slice(0, depth + 1).join("/")}/`);
  return folders.findLast((folder) => files.every((file) => file.startsWith(folder))) ?? ".";
}
