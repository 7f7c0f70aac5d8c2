/** Writes and reads the `scope` of a failure's row. Its format is released: it is in failures.csv and in stored runs. */
import type { FailureTarget } from "./targets.ts";

/** The word before the slash, for each kind of target. */
const PREFIXES = {
  node: "node",
  rack: "rack",
  centre: "centre",
  site: "site",
  cluster: "cluster",
  controlPlane: "control-plane",
  link: "link",
  etcdMember: "etcd",
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
  entryPoint: "door",
  store: "store",
  nodeOf: "node of",
  containers: "containers of",
  sandboxes: "sandboxes of",
} satisfies Record<
  Exclude<FailureTarget["kind"], "podsOf"> | "containers" | "sandboxes" | "controlPlane",
  string
>;

export interface TargetName {
  readonly kind: keyof typeof PREFIXES;
  /** For a link, the centre at which it starts. */
  readonly name: string;
  /** For a link, the centre at which it ends. For a store, the centre of the members that fail. */
  readonly to?: string;
}

/** For example `centre/a link/a>b`. */
export function scopeText(targets: readonly TargetName[]): string {
  return targets
    .map(({ kind, name, to }) => `${PREFIXES[kind]}/${name}${to === undefined ? "" : `>${to}`}`)
    .join(" ");
}

export function targetsOfScope(scope: string): TargetName[] {
  return scope.split(/ (?!of\/)/).flatMap((text): TargetName | [] => {
    const kind = (Object.keys(PREFIXES) as TargetName["kind"][]).find((one) =>
      text.startsWith(`${PREFIXES[one]}/`),
    );
    if (kind === undefined) return [];
    const name = text.slice(PREFIXES[kind].length + 1);
    if (kind !== "link" && !(kind === "store" && name.includes(">"))) return { kind, name };
    const [from = "", to = ""] = name.split(">");
    return { kind, name: from, to };
  });
}
