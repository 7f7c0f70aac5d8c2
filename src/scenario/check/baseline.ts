/**
 * Reads the JSON output of an earlier check. Fields that the comparison does not need are ignored, and
 * migration/baseline.ts completes the rest.
 */
import { z } from "zod";
import { SEVERITIES } from "../../base/check/result.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { flag, oneOf } from "../fields.ts";
import { checkShape } from "../shape.ts";

const outcome = z.object({
  trial: z.object({ kind: z.string() }),
  figures: z.object({
    downSeconds: z.number(),
    degradedSeconds: z.number(),
    failedRequests: z.number(),
    untilRepair: flag,
    neverEnds: flag,
  }),
  condition: z.object({ timing: z.string() }).optional(),
});

const finding = outcome.extend({
  id: z.string(),
  severity: oneOf(SEVERITIES),
  subject: z.string(),
  title: z.string(),
  workloads: z.array(z.string()).readonly(),
  affected: z.array(z.string()).readonly(),
  otherTrials: z.array(outcome).readonly(),
  likelihood: z.object({ placements: z.number(), of: z.number().positive() }).optional(),
  accepted: z.object({ reason: z.string() }).optional(),
});

const unchecked = z.object({ subject: z.string().optional(), kind: z.string().optional() });

const environment = z.object({
  name: z.string(),
  isProduction: flag.optional(),
  sources: z
    .array(
      z.object({
        path: z.string(),
        deployer: z.object({ kind: z.string(), name: z.string() }).optional(),
        isRendered: flag,
      }),
    )
    .readonly(),
  findings: z.array(finding).readonly(),
  services: z.array(z.string()).readonly(),
  workloads: z.array(z.string()).readonly(),
  workers: z.array(z.string()).readonly().optional(),
  unchecked: z.array(unchecked).readonly(),
});

const output = z.object({
  environments: z.array(environment).readonly().optional(),
  findings: z.array(finding).readonly(),
  accepted: z.array(finding).readonly().optional(),
  services: z.array(z.string()).readonly().optional(),
  workloads: z.array(z.string()).readonly().optional(),
  workers: z.array(z.string()).readonly().optional(),
  unchecked: z.array(unchecked).readonly().optional(),
});

export type BaselineOutcome = z.infer<typeof outcome>;
export type StoredCheck = z.infer<typeof output>;

interface Unchecked extends z.infer<typeof unchecked> {
  readonly subject: string;
}

export interface BaselineEnvironment extends z.infer<typeof environment> {
  readonly workers: readonly string[];
  readonly unchecked: readonly Unchecked[];
}

export interface BaselineFinding extends z.infer<typeof finding> {
  /** True if it comes from another environment that still exists, so its absence here fixes nothing. */
  readonly isBorrowed?: boolean;
}

export interface Baseline {
  /** The file that was read, or the argument of `--base`. */
  readonly file: string;
  /** With `--base`, the commit that was checked. It is empty before the first commit. */
  readonly commit?: string;
  /** Includes those that were accepted at the time. */
  readonly findings: readonly BaselineFinding[];
  /** What was checked. */
  readonly services: readonly string[];
  readonly workloads: readonly string[];
  readonly workers: readonly string[];
  /** True if its check did not make all of today's trials. Only migration/baseline.ts knows which. */
  readonly hasFewerTrials: boolean;
  readonly unchecked: readonly Unchecked[];
  /** It is undefined if the manifests were read as they are. */
  readonly environments?: readonly BaselineEnvironment[] | undefined;
}

const EXPECTED = "expected the output of seatrial check --format json";

/** Returns undefined if the file has errors. */
export function readBaseline(file: string, from: FileSource, problems: Problems): StoredCheck | undefined {
  const reject = (reason: string): undefined =>
    void problems.addFileError(file, `${EXPECTED}, but ${reason}`);
  const text = from.readFile(file);
  if (text === undefined) return reject("the file does not exist or cannot be read");
  if (text.trim() === "") return reject("the file is empty");
  const syntax = new Problems();
  const [document] = readYaml(text, file, syntax);
  if (document === undefined || syntax.hasErrors) {
    const line = syntax.list()[0]?.line;
    return reject(`the file is not valid JSON${line === undefined ? "" : ` (line ${line})`}`);
  }
  const { data } = document;
  if (typeof data !== "object" || data === null || !("findings" in data))
    return reject("it has no findings list");
  return checkShape(output, data, { document, at: [] }, problems);
}
