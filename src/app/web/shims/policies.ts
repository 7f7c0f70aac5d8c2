/** Replaces policies/load.ts in the web page, which cannot load code from files. */
import type { PluginFactory } from "../../../policies/framework/types.js";

export class PolicyFileError extends Error {
  override readonly name = "PolicyFileError";
}

export function loadPolicy(file: string): Promise<PluginFactory> {
  const message = `policy file ${file}: policies written in code work only on the command line (seatrial run)`;
  return Promise.reject(new PolicyFileError(message));
}
