/** Follows a workload to which a change has given another kind, and with it another subject (by-hand/other-kind.ts). */
import { formatSubject, parseSubject } from "../../base/metrics/subject.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import { type Edit, manifestKey } from "../manifests/edits.ts";

export interface Rename {
  /** Subjects, such as `deployment/shop/db`. */
  readonly from: string;
  readonly to: string;
  /** The keys of the object in the user's files, and after the change. */
  readonly writtenKey: string;
  readonly key: string;
}

/** The field of an entry of `workload.rollouts` that names a workload of each kind. */
const ROLLOUT_FIELDS: Readonly<Record<string, string>> = {
  deployment: "deployment",
  statefulset: "statefulSet",
};

export function renamesIn(edits: readonly Edit[]): Rename[] {
  return edits.flatMap((edit) => {
    if (edit.op !== "set" || edit.path.length !== 1 || edit.path[0] !== "kind") return [];
    const [kindAndGroup = "", namespace = "", name = ""] = edit.object.split("/");
    const subjectAs = (kind = ""): string => formatSubject({ kind: kind.toLowerCase(), namespace, name });
    const kind = String(edit.value);
    return {
      from: subjectAs(kindAndGroup.split(".")[0]),
      to: subjectAs(kind),
      writtenKey: edit.object,
      key: manifestKey("apps", kind, namespace, name),
    };
  });
}

/** Returns a part of a scenario or of a result in which each reference has followed its workload. */
export function renamed<Data>(data: Data, renames: readonly Pick<Rename, "from" | "to">[]): Data {
  return renames.reduce<unknown>(withRename, data) as Data;
}

function withRename(data: unknown, rename: Pick<Rename, "from" | "to">): unknown {
  const [from, to] = [parseSubject(rename.from), parseSubject(rename.to)];
  // A reference may leave out the default namespace.
  const names = [`${from.namespace}/${from.name}`, ...(from.namespace === "default" ? [from.name] : [])];
  const follow = (text: string): string => {
    const name = names.find((candidate) => text === `${from.kind}/${candidate}`);
    return name === undefined ? text : `${to.kind}/${name}`;
  };
  if (typeof data === "string") return follow(data);
  if (Array.isArray(data)) return data.map((item) => withRename(item, rename));
  if (!isMapping(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) =>
      key === ROLLOUT_FIELDS[from.kind] && typeof value === "string" && names.includes(value)
        ? [ROLLOUT_FIELDS[to.kind], value]
        : [follow(key), withRename(value, rename)],
    ),
  );
}
