/** Tells whether a value of a scenario is the user's own, comes from a drill, or is a default or a guess. */
import { isDeepEqual, valueAt } from "../../base/units/plain-data.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { locationOf, matchingPaths } from "../../scenario/assumptions.js";

export type Source = "stated" | "measured" | "assumed";

/** The assumptions that `init` attaches to these lists are about what they lack, and question none of their values. */
const READINGS = ["data", "workload.load", "workload.timings"];

export class InputSources {
  /** The texts of the placeholders that `of` has come across. */
  readonly placeholders = new Set<string>();
  readonly #opened: Pick<OpenedScenario, "parsed" | "from">;
  readonly #guesses: readonly { path: YamlPath; text: string; isPlaceholder: boolean }[];
  readonly #hasMeasurements: boolean;

  constructor(opened: Pick<OpenedScenario, "parsed" | "from">) {
    const { scenario, document } = opened.parsed;
    const { spec } = scenario;
    this.#opened = opened;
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
    if (path === undefined || valueAt(this.#opened.parsed.scenario.spec, path) === undefined)
      return otherwise;
    if (this.#hasMeasurements && this.#isMeasured(path)) return "measured";
    const guesses = this.#guesses.filter((one) =>
      one.path.slice(0, path.length).every((step, index) => step === path[index]),
    );
    for (const { text, isPlaceholder } of guesses) if (isPlaceholder) this.placeholders.add(text);
    return guesses.length > 0 ? "assumed" : "stated";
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
