/** Replaces policies/load.ts in the web page, which cannot load code from files. */
import type { PluginFactory } from "../../../policies/framework/plugin.ts";

export class PolicyFileError extends Error {
  override readonly name = "PolicyFileError";
  readonly reason = "policies written in code work only on the command line (seatrial run)";

  constructor(file: string) {
    super();
    this.message = `policy file ${file}: ${this.reason}`;
  }
}

export function loadPolicy(file: string, _command?: readonly string[]): Promise<PluginFactory> {
  return Promise.reject(new PolicyFileError(file));
}
