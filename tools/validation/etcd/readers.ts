import { SequentialReader } from "../../../src/etcd/clients/workloads.ts";
import { Attempts, type Harness } from "./harness.ts";
import { toUs } from "./setup.ts";

/** Starts a reader in the member's centre that keeps reading after failures. */
export function retryReader(
  harness: Harness,
  member: number,
  isSerializable: boolean,
  timeoutMs: number,
  pauseMs: number,
): { readonly seen: Attempts; readonly writer: SequentialReader } {
  const seen = new Attempts();
  const writer = new SequentialReader(harness.client(harness.centreOf(member)), {
    client: `${isSerializable ? "ser" : "lin"}@${harness.nowUs}`,
    target: harness.target(member),
    sink: seen,
    timeoutUs: toUs(timeoutMs),
    pauseAfterOkUs: toUs(pauseMs),
    pauseAfterFailureUs: toUs(pauseMs),
    key: "read",
    isSerializable,
  });
  return { seen, writer };
}
