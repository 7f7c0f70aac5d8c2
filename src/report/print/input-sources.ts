/** Tells whether a value of a scenario is the user's own, comes from a drill or a fix, or is a placeholder or a default. */
import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { locationOf, matchingPaths } from "../../scenario/assumptions.ts";
import { type CurrentValue, type Proposal, proposalsOf } from "../../scenario/proposals.ts";

export type Source = "stated" | "measured" | "proposed" | "placeholder" | "assumed";

export type Inputs = Pick<OpenedScenario, "parsed" | "from" | "read">;

/** The assumptions that `init` attaches to these lists are about what they lack, and question none of their values. */
const READINGS = ["data", "workload.load", "workload.timings", "workload.traffic"];

export class InputSources {
  /** The texts of the placeholders that `of` has come across. */
  readonly placeholders = new Set<string>();
  readonly proposals: readonly Proposal[];
  readonly #opened: Inputs;
  readonly #guesses: readonly { path: YamlPath; text: string; isPlaceholder: boolean }[];
  readonly #hasMeasurements: boolean;

  constructor(opened: Inputs) {
    const { scenario, document } = opened.parsed;
    const { spec } = scenario;
    this.#opened = opened;
    this.proposals = proposalsOf(spec, () =>
      [...opened.read].map((path) => ({ path, text: opened.from.readFile(path) ?? "" })),
    );
    this.#guesses = (spec.assumptions ?? []).flatMap(({ text, field, placeholder }) => {
      const isPlaceholder = placeholder !== undefined;
      return (field === undefined ? [] : matchingPaths(spec, field))
        .filter((path) =>
          isPlaceholder ? isDeepEqual(valueAt(spec, path), placeholder) : !READINGS.includes(path.join(".")),
        )
        .map((path) => ({ path, text, isPlaceholder }));
    });
    this.#hasMeasurements = [document.file, ...(document.baseFiles ?? [])].some((file) =>
      opened.from.readFile(file)?.includes("; from "),
    );
  }

  /** `path` is below `spec`. The result is `otherwise` if the scenario has no value there. */
  of(path: YamlPath | undefined, otherwise: Source = "assumed"): Source {
    if (path !== undefined && this.proposedAt(path).length > 0) return "proposed";
    if (path === undefined || valueAt(this.#opened.parsed.scenario.spec, path) === undefined)
      return otherwise;
    if (this.proposals.some(({ restated }) => restated.some((value) => overlap(value.path, path))))
      return "assumed";
    if (this.#hasMeasurements && this.#isMeasured(path)) return "measured";
    const guesses = this.#guesses.filter((guess) => overlap(guess.path, path));
    const placeholders = guesses.filter(({ isPlaceholder }) => isPlaceholder);
    for (const { text } of placeholders) this.placeholders.add(text);
    if (placeholders.length > 0) return "placeholder";
    return guesses.length > 0 ? "assumed" : "stated";
  }

  /** Returns the proposed values at, above or below `path`, which is in the manifest of `object` or else below `spec`. */
  proposedAt(path: YamlPath, object?: string): CurrentValue[] {
    return this.proposals
      .flatMap(({ values }) => values)
      .filter((value) => value.object === object && overlap(value.path, path));
  }

  /** calibrated.yaml also repeats values that nobody measured, so only its comment on a field marks a measurement. */
  #isMeasured(path: YamlPath): boolean {
    const { parsed, from } = this.#opened;
    const { file, line = 0 } = locationOf({ document: parsed.document, at: ["spec"] }, path);
    const key = path.at(-1);
    const comment = new RegExp(`(?:^[\\s-]*${key}:.*#|[#.] ${key}) was [^;]+; from `);
    return comment.test(from.readFile(file)?.split("\n")[line - 1] ?? "");
  }
}

/** Whether one path begins with the other. */
function overlap(a: YamlPath, b: YamlPath): boolean {
  return a.slice(0, b.length).every((step, index) => step === b[index]);
}
