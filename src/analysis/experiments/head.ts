/** Compares the heads that identify experiments, so that runs from different inputs are never mixed. */
import type { Shard } from "../runner/runs.js";
import type { ExperimentHead } from "./kind.js";

export const VERSION_DIFFERENCE = "the version of Seatrial";

/** Adds the shard before `inputs`, which is its position in the manifest. */
export function withShard(head: ExperimentHead, shard: Shard | undefined): ExperimentHead {
  if (shard === undefined) return head;
  const { inputs, ...start } = head;
  return { ...start, shard: `${shard.index + 1}/${shard.count}`, inputs };
}

/** Names what differs between a stored head and the given one: files, options, or else fields. Empty if they are equal. */
export function headDifferences(stored: unknown, head: ExperimentHead): string[] {
  const other = (stored ?? {}) as Partial<ExperimentHead>;
  const hashes = ({ inputs }: Partial<ExperimentHead>): object =>
    Object.fromEntries((inputs?.files ?? []).map(({ file, sha256 }) => [file, sha256]));
  const inputs = [
    ...differingKeys(hashes(other), hashes(head)),
    ...differingKeys(other.inputs?.overrides ?? {}, head.inputs.overrides).map((option) => `--${option}`),
    ...(other.shard === head.shard ? [] : ["--shard"]),
  ];
  // A changed file or option also changes the fields that are derived from it, which would only be noise.
  const fields = differingKeys(other, head).filter((key) => key !== "seatrial");
  const derived = fields.length > 1 ? fields.filter((key) => key !== "inputs") : fields;
  return [
    ...(other.seatrial === head.seatrial ? [] : [VERSION_DIFFERENCE]),
    ...(inputs.length > 0 ? inputs : derived),
  ];
}

function differingKeys(a: object, b: object): string[] {
  const [first, second] = [new Map(Object.entries(a)), new Map(Object.entries(b))];
  return [...new Set([...first.keys(), ...second.keys()])].filter(
    (key) => JSON.stringify(first.get(key)) !== JSON.stringify(second.get(key)),
  );
}
