/**
 * The view that the page opens with. Simulating it takes seconds, so the build gives its request to the page's own
 * engine and embeds the result (tools/build/opening-result.mjs). The simulator is deterministic, so the browser
 * would compute the same.
 */
import type { TextFile } from "../../kube/read/texts.ts";
import type { RunRequest } from "./messages.ts";

export const MAIN_EXAMPLE = "production-centre-lost";

/** It opens with fewer replications than its file asks for, so that the page reacts quickly to a change. */
export const OPENING_RUNS = "4";

/** `shipped` holds all files in scenarios/. */
export function openingRequest(shipped: readonly TextFile[]): RunRequest {
  return {
    kind: "run",
    folder: { id: "", path: `${MAIN_EXAMPLE}/scenario.yaml`, files: shipped },
    changes: [],
    choice: { policies: [], horizon: "", runs: OPENING_RUNS, variant: "", eachFailure: null, search: null },
    replication: null,
    continuesRun: false,
    baseline: undefined,
  };
}

export function isOpening(request: RunRequest): boolean {
  return requestKey(request) === requestKey(openingRequest([]));
}

/** The identifier of a folder stands for its files. */
export function requestKey({ folder, baseline, ...rest }: RunRequest): string {
  return JSON.stringify([folder.id, folder.path, folder.layouts, baseline?.path, rest]);
}
