/**
 * Compares experiment heads, so that runs from different inputs are never mixed. A head identifies an
 * experiment by its Seatrial version, name, input file hashes and options.
 */
import type { Shard } from "../runner/runs.ts";
import type { ExperimentHead } from "./kind.ts";

/**
 * Returns the head with a `shard` field such as "2/8". The field is inserted before `inputs`, to keep the
 * order of the keys in manifest.json.
 */
export function withShard(head: ExperimentHead, shard: Shard | undefined): ExperimentHead {
  if (shard === undefined) return head;
  const { inputs, ...start } = head;
  return { ...start, shard: `${shard.index + 1}/${shard.count}`, inputs };
}

/**
 * Lists the differences between the stored identity (head) of an experiment and the given one. It names a
 * different Seatrial version, and the input files and options that changed. If no file or option changed, it
 * names the other fields that differ. The list is empty if the heads are equal.
 */
export function headDifferences(stored: unknown, head: ExperimentHead): string[] {
  const other = (stored ?? {}) as Partial<ExperimentHead>;
  const hashes = ({ inputs }: Partial<ExperimentHead>): object =>
    Object.fromEntries((inputs?.files ?? []).map(({ file, sha256 }) => [file, sha256]));
  const inputs = [
    ...differingKeys(hashes(other), hashes(head)),
    ...differingKeys(other.inputs?.overrides ?? {}, head.inputs.overrides).map((option) => `--${option}`),
    ...(other.shard === head.shard ? [] : ["--shard"]),
  ];
  // A changed file or option also changes the fields that are derived from it. Those fields are therefore
  // listed only if no file or option changed.
  // The caveats, the requirements, the tuned axes, the kinds of policies and the names of the failures follow from the inputs.
  const ignored = [
    "seatrial",
    "caveats",
    "requirements",
    "tunedAxes",
    "lenientPolicies",
    "clairvoyantPolicies",
    "separateFailures",
  ];
  const fields = differingKeys(other, head).filter((key) => !ignored.includes(key));
  const derived = fields.length > 1 ? fields.filter((key) => key !== "inputs") : fields;
  return [
    ...(other.seatrial === head.seatrial
      ? []
      : [`the version of Seatrial, ${other.seatrial} and ${head.seatrial}`]),
    ...(inputs.length > 0 ? inputs : derived),
  ];
}

/** If another version of Seatrial stored runs of the experiment with this name, returns that version. */
export function otherVersionOf(stored: unknown, head: ExperimentHead): string | undefined {
  const { seatrial, name, shard } = (stored ?? {}) as Partial<ExperimentHead>;
  return name === head.name && shard === head.shard && seatrial !== head.seatrial ? seatrial : undefined;
}

function differingKeys(a: object, b: object): string[] {
  const [first, second] = [new Map(Object.entries(a)), new Map(Object.entries(b))];
  return [...new Set([...first.keys(), ...second.keys()])].filter(
    (key) => JSON.stringify(first.get(key)) !== JSON.stringify(second.get(key)),
  );
}
