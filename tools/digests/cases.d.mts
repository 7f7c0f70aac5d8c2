import type { releasedFailureKind } from "../../src/base/failures/released-kinds.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { simulate } from "../../src/cluster/simulate.ts";
import type { releasedEventKind } from "../../src/etcd/standalone/released-kinds.ts";
import type { runEtcdVariant } from "../../src/etcd/standalone/run.ts";
import type { fileSource } from "../../src/kube/read/files.ts";
import type { loadScenario } from "../../src/scenario/compile/compile.ts";
import type { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";

export interface DigestRow {
  readonly scenario: string;
  readonly policy: string;
  readonly digest: string;
  readonly steps: number;
  readonly tables: string;
}

export interface DigestLibrary {
  readonly loadScenario: typeof loadScenario;
  readonly fileSource: typeof fileSource;
  readonly simulate: typeof simulate;
  readonly releasedFailureKind: typeof releasedFailureKind;
}

export interface StudyDigestLibrary {
  readonly loadEtcdStudy: typeof loadEtcdStudy;
  readonly fileSource: typeof fileSource;
  readonly runEtcdVariant: typeof runEtcdVariant;
  readonly releasedEventKind: typeof releasedEventKind;
}

export function shippedScenarios(root: string): string[];
/** Returns the shortened simulated duration that is used to compute a scenario's digest. */
export function shortHorizonUs(model: Model): number;
export function digestRows(library: DigestLibrary, root: string, scenario: string): DigestRow[];
export function shippedStudies(root: string): string[];
export function studyDigestRows(library: StudyDigestLibrary, root: string, name: string): DigestRow[];
