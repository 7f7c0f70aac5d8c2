/** Makes Git repositories for the tests of `check --base`. */
import { execFileSync } from "node:child_process";
import { manifestText } from "../../../tools/generators/applications.ts";

const IDENTITY = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"];

export function git(folder: string, ...args: string[]): string {
  return execFileSync("git", ["-C", folder, ...IDENTITY, ...args], {
    encoding: "utf8",
    stdio: "pipe",
  }).trim();
}

/** Commits all files, and returns the commit. */
export function commit(folder: string): string {
  git(folder, "add", "--all");
  git(folder, "commit", "--allow-empty", "--message=Change");
  return git(folder, "rev-parse", "HEAD");
}

/** A Deployment with one replica, and its Service. */
export function weakApplication(name: string, annotations: Record<string, string> = {}): string {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name }] } };
  return manifestText([
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name, annotations },
      spec: { selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
  ]);
}
