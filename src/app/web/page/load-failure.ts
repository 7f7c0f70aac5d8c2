/** The views that say why an address cannot be shown. */

import type { EngineRequest, ShownError } from "../messages.ts";
import type { Engine, FinalReply, OnProgress } from "./engine-client.ts";
import type { FailedView } from "./session.ts";

/** Ends a load early with the view that says why. */
export class LoadFailure extends Error {
  readonly view: FailedView;

  constructor(view: FailedView) {
    super([view.title, ...view.errors.map(({ text }) => text)].join(": "));
    this.view = view;
  }
}

/** Returns the reply of the expected kind. Throws {@link LoadFailure} for any other. */
export type Ask = <Kind extends FinalReply["kind"]>(
  request: EngineRequest,
  kind: Kind,
) => Promise<Extract<FinalReply, { readonly kind: Kind }>>;

export function askerOf(engine: Engine, onProgress: OnProgress): Ask {
  return async <Kind extends FinalReply["kind"]>(request: EngineRequest, kind: Kind) => {
    const reply = await engine.request(request, onProgress);
    if (reply.kind === kind) return reply as Extract<FinalReply, { readonly kind: Kind }>;
    if (reply.kind === "internalError")
      throw failure("This is a bug in Seatrial, not an error in your files", [reply.error]);
    if (reply.kind !== "invalid") throw failure("Stopped", []);
    const { errors, files } = reply;
    const isOfInput = request.kind !== "run" && request.kind !== "applyChanges";
    throw new LoadFailure({ ...inputFailure(errors).view, files, isOfInput });
  };
}

export function inputFailure(errors: readonly ShownError[]): LoadFailure {
  return new LoadFailure({ ...failedView("The input has errors", []), errors });
}

export function failedView(title: string, lines: readonly string[]): FailedView {
  return { kind: "failed", title, errors: lines.map((text) => ({ text })), files: [], isOfInput: false };
}

export function failure(title: string, lines: readonly string[]): LoadFailure {
  return new LoadFailure(failedView(title, lines));
}

export function invalidAddress(line: string): LoadFailure {
  return failure("The address has errors", [`address: ${line}`]);
}

/** Use it with `catch`. */
export function viewOfFailure(error: unknown): FailedView {
  if (error instanceof LoadFailure) return error.view;
  throw error;
}
