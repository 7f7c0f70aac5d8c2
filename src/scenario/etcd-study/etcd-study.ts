/**
 * From the file of a study of etcd to what can be run: its shape, its sweep, then every cell by itself, as the file would
 * be with that cell's values; all mistakes at once, each where the author wrote it.
 */

import type { Micros } from "../../base/units/time.js";
import type { EtcdStudyModel, EtcdVariant } from "../../etcd/standalone/model.js";
import type { FileSource } from "../../kube/read/files.js";
import { Problems } from "../../kube/read/problems.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";
import { readYaml } from "../../kube/read/yaml-reader.js";
import type { Objective } from "../objectives.js";
import { collect, Once } from "../once.js";
import { withSettings, writtenAt } from "../settings.js";
import { addProblem, checkShape, type Place } from "../shape.js";
import { checkEtcdCell } from "./checks.js";
import { compileEtcdCell } from "./compile.js";
import { ETCD_STUDY_DEFAULTS } from "./defaults.js";
import { type EtcdStudyWritten, etcdCellSchema, etcdStudySchema, etcdSweepSchema } from "./schema.js";
import { cellsOf, readAxes, type SweepAxis, type SweepCell } from "./sweep.js";

/** What a command may say instead of the file. */
export interface EtcdStudyOverrides {
  readonly seed?: string;
  readonly replications?: number;
  readonly horizonUs?: Micros;
}

export interface LoadedEtcdStudy {
  /** Undefined where a problem is an error. */
  readonly study?: EtcdStudyModel;
  readonly objectives?: readonly Objective[];
  /** Errors and warnings. */
  readonly problems: Problems;
}

/** Reads, checks and compiles one file. */
export function loadEtcdStudy(
  file: string,
  from: FileSource,
  overrides: EtcdStudyOverrides = {},
): LoadedEtcdStudy {
  const problems = new Problems();
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, "expected a study of etcd, but there is no file that can be read");
    return { problems };
  }
  const [document, second] = readYaml(text, file, problems);
  if (document === undefined) {
    if (!problems.hasErrors) problems.addFileError(file, "expected a study of etcd, but the file is empty");
    return { problems };
  }
  if (second !== undefined) {
    const message = "expected one document: a study stands alone in its file";
    problems.add({ file, ...second.positionOf([]), path: "", message, severity: "error" });
  }
  const once = new Once(problems);
  const whole = collect(once, (own) => checkShape(etcdStudySchema, document.data, { document, at: [] }, own));
  const axes = axesOf(document, once);
  if (axes === undefined) return { problems };
  const cells = cellsOf(axes).map((cell) => collect(once, (own) => readCell(document, cell, overrides, own)));
  if (whole === undefined || problems.hasErrors) return { problems };
  return {
    study: studyOf(
      whole,
      axes,
      cells.flatMap((cell) => cell ?? []),
      overrides,
    ),
    problems,
  };
}

function studyOf(
  { metadata, spec }: EtcdStudyWritten,
  axes: readonly SweepAxis[],
  cells: readonly EtcdVariant[],
  overrides: EtcdStudyOverrides,
): EtcdStudyModel {
  return {
    name: metadata.name,
    question: (spec.question ?? "").trim(),
    seed: overrides.seed ?? String(spec.seed ?? ETCD_STUDY_DEFAULTS.seed),
    replications: overrides.replications ?? spec.replications ?? ETCD_STUDY_DEFAULTS.replications,
    axes: axes.map(({ name, values }) => ({ name, labels: values.map(({ text }) => text) })),
    cells,
  };
}

/** The sweep, also where something else in the file is wrong; undefined where it cannot be used. */
function axesOf(document: YamlDocument, once: Once): SweepAxis[] | undefined {
  const spec = fieldOf(document.data, "spec");
  const written = fieldOf(spec, "sweep") ?? [];
  // What is wrong with its shape is already known.
  const shaped = checkShape(etcdSweepSchema, written, { document, at: ["spec", "sweep"] }, new Problems());
  if (shaped === undefined || typeof spec !== "object") return undefined;
  return collect(once, (own) => readAxes(shaped, { document, at: ["spec"] }, own));
}

function readCell(
  document: YamlDocument,
  { name, labels, settings }: SweepCell,
  overrides: EtcdStudyOverrides,
  problems: Problems,
): EtcdVariant | undefined {
  const { sweep: _, ...base } = fieldOf(document.data, "spec") as Readonly<Record<string, unknown>>;
  const place: Place = { document, at: ["spec"], writtenAt: writtenAt(settings) };
  const spec = withSettings(etcdCellSchema, base, settings, (setting) => {
    const message = "expected the path of something that the file has";
    addProblem({ document, at: [] }, setting.writtenAt, { message }, problems);
  });
  const written = checkShape(etcdCellSchema, spec, place, problems);
  if (written === undefined || problems.hasErrors) return undefined;
  checkEtcdCell(written, place, problems);
  const cell = compileEtcdCell({ name, labels }, written, overrides.horizonUs, place, problems);
  return problems.hasErrors ? undefined : cell;
}

function fieldOf(data: unknown, key: string): unknown {
  return typeof data === "object" && data !== null
    ? (data as Readonly<Record<string, unknown>>)[key]
    : undefined;
}
