/** Reads an EtcdStudy and applies a command's options to it. */

import type { Problem } from "../../base/problem.ts";
import { closestOf } from "../../base/spelling.ts";
import { formatDuration } from "../../base/units/time.ts";
import type { EtcdStudyModel } from "../../etcd/standalone/model.ts";
import { loadEtcdStudy } from "../../scenario/etcd-study/etcd-study.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { BadInput, stopOnErrors } from "./bad-input.ts";
import { refuseOtherKind } from "./file-kind.ts";
import { recorded, userFiles } from "./files.ts";
import type { ExperimentInputOptions } from "./options.ts";
import { inputsOfEtcdStudy } from "./provenance.ts";
import { scenarioFile } from "./shipped.ts";

export interface EtcdStudyOptions
  extends Pick<ExperimentInputOptions, "seed" | "replications" | "replication" | "horizon"> {
  /** Runs only the variant with this name, or else with this index. */
  readonly variant?: string | number;
}

export interface OpenedEtcdStudy {
  readonly study: EtcdStudyModel;
  readonly objectives: readonly Objective[];
  readonly path: string;
  readonly inputs: ReturnType<typeof inputsOfEtcdStudy>;
  readonly warnings: readonly Problem[];
}

/** Throws {@link BadInput} with every validation error. */
export function openEtcdStudy(name: string, options: EtcdStudyOptions): OpenedEtcdStudy {
  const { variant, seed, replications, replication, horizon } = options;
  const files = recorded(userFiles());
  const { from } = files;
  const path = scenarioFile(name, from);
  refuseOtherKind(path, from, "EtcdStudy");
  const {
    study,
    objectives = [],
    problems,
  } = loadEtcdStudy(path, from, {
    ...(seed === undefined ? {} : { seed }),
    ...(replications === undefined ? {} : { replications }),
    ...(horizon === undefined ? {} : { horizonUs: horizon }),
  });
  stopOnErrors(problems);
  if (study === undefined) throw new BadInput([`${path}: expected an EtcdStudy`]);
  for (const { warmUpUs, horizonUs } of study.cells) {
    if (warmUpUs < horizonUs) continue;
    const message = `--horizon: expected more than the warm-up of ${formatDuration(warmUpUs)}`;
    throw new BadInput([`${message}, got ${formatDuration(horizonUs)}`]);
  }
  const given = {
    variant: variant?.toString(),
    seed,
    replications: replications?.toString(),
    replication: replication?.toString(),
    horizon: horizon === undefined ? undefined : formatDuration(horizon),
  };
  return {
    study: given.variant === undefined ? study : withOneVariant(study, given.variant),
    objectives,
    path,
    inputs: inputsOfEtcdStudy(path, given, files),
    warnings: problems.list(),
  };
}

function withOneVariant(study: EtcdStudyModel, selected: string): EtcdStudyModel {
  const names = study.cells.map(({ name }) => name);
  const index =
    !names.includes(selected) && /^[0-9]+$/.test(selected) ? Number(selected) : names.indexOf(selected);
  const variant = study.cells[index];
  if (variant !== undefined) return { ...study, cells: [variant] };
  const nearest = closestOf(selected, names);
  const hint = nearest === undefined ? "" : `; did you mean "${nearest}"?`;
  throw new BadInput([
    `--variant: expected a variant of the study (${names.join("; ")}), got "${selected}"${hint}`,
  ]);
}
