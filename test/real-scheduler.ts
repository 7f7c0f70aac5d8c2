/** Asks a real kube-scheduler from the PATH whether it accepts a configuration. */
import { spawnSync } from "node:child_process";
import { isOnPath } from "./real-api-server.ts";

export const hasScheduler = isOnPath("kube-scheduler");

/** With `--write-config-to`, it builds every profile and exits before it connects, so the port can be a closed one. */
export function askScheduler(file: string): { readonly isAccepted: boolean; readonly log: string } {
  const offline = ["--master", "https://127.0.0.1:1", "--secure-port", "0"];
  const flags = ["--config", file, ...offline, "--write-config-to", `${file}.out`];
  const { status, stderr } = spawnSync("kube-scheduler", flags, { encoding: "utf8" });
  return { isAccepted: status === 0, log: stderr };
}
