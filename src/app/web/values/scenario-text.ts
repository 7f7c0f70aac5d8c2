/** One scenario file of a folder, without what it inherits, for reading and editing. */

import { assert, present } from "../../../base/assert.ts";
import type { Problem } from "../../../base/problem.ts";
import { valueAt, withValue } from "../../../base/units/plain-data.ts";
import type { Model, ScenarioModel } from "../../../cluster/model/model.ts";
import { kindOfFile } from "../../../experiments/input/file-kind.ts";
import { Problems, showValue } from "../../../kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../kube/read/texts.ts";
import { spliceYaml } from "../../../kube/read/yaml-splice.ts";
import { compile } from "../../../scenario/compile/compile.ts";
import { readOnlyDocument } from "../../../scenario/only-document.ts";
import { parseScenario } from "../../../scenario/scenario.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import type { Folder } from "../messages.ts";

interface CompiledText {
  readonly scenario: ScenarioModel | undefined;
  readonly model: Model | undefined;
  readonly errors: readonly string[];
}

export class ScenarioText {
  readonly folder: Folder;
  readonly text: string;
  /** The whole file. */
  readonly data: unknown;
  #parsed: ReturnType<typeof parseScenario> | undefined;
  #compiled: CompiledText | undefined;

  constructor(folder: Folder) {
    const file = folder.files.find(({ path }) => path === folder.path);
    this.folder = folder;
    this.text = present(file, "a folder has its scenario").text;
    this.data = readOnlyDocument(folder.path, "scenario", this.#from(), new Problems())?.data;
  }

  /** In the file's own spelling. */
  get written(): ScenarioSpec {
    return valueAt(this.data, ["spec"]) as ScenarioSpec;
  }

  /** The file must be valid. One that extends another is valid only after the merge, so it keeps its spelling. */
  spec(): ScenarioSpec {
    const { document, scenario } = present(this.parsed().scenario, "the scenario is valid");
    return document.baseFiles ? this.written : scenario.spec;
  }

  parsed() {
    this.#parsed ??= parseScenario(this.folder.path, this.#from());
    return this.#parsed;
  }

  compiled(): CompiledText {
    this.#compiled ??= this.#compile();
    return this.#compiled;
  }

  #compile(): CompiledText {
    const { scenario, problems } = this.parsed();
    const result = scenario && compile(scenario, this.#from());
    const errors = (result?.problems ?? problems).list().filter(({ severity }) => severity === "error");
    assert(result?.compiled !== undefined || errors.length > 0, "an invalid scenario has an error");
    return { scenario: result?.compiled, model: result?.compiled?.model, errors: errors.map(errorText) };
  }

  /** Returns the valid scenarios of the folder that extend this one. */
  extending(): ScenarioText[] {
    const { folder } = this;
    const from = this.#from();
    return folder.files
      .filter(({ path }) => path !== folder.path && kindOfFile(path, from) === "Scenario")
      .map(({ path }) => new ScenarioText({ ...folder, path }))
      .filter((file) => file.parsed().scenario?.document.baseFiles?.includes(folder.path));
  }

  withSpec(spec: ScenarioSpec): ScenarioText {
    return this.withData(withValue(this.data, ["spec"], spec));
  }

  /** Comments, anchors and all unchanged lines stay as they are. */
  withData(after: unknown): ScenarioText {
    const { folder, text: old } = this;
    const newline = old.includes("\r\n") ? "\r\n" : "\n";
    const whole = old.endsWith("\n") ? old : old + newline;
    const { text } = spliceYaml(whole, this.data, after, newline, { expandsAliases: true });
    const files = folder.files.map((file) => (file.path === folder.path ? { ...file, text } : file));
    return new ScenarioText({ ...folder, files });
  }

  #from() {
    return withTexts(NO_FILES, "", this.folder.files);
  }
}

function errorText({ message, value }: Problem): string {
  return value === undefined ? message : `${message}, got ${showValue(value)}`;
}
