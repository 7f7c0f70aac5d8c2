/** Resolves the name of a centre or an etcd member to hosts. */
import type { HostModel } from "../../etcd/model.js";
import type { Problems } from "../../kube/read/problems.js";
import { addUnknown, type Place } from "../shape.js";

/** Hosts of a centre, or of one member; the operator's is nobody's. A problem where there is none of that name. */
export function hostsNamed(
  name: string,
  centres: readonly string[],
  hosts: readonly HostModel[],
  memberCount: number,
  at: readonly (string | number)[],
  place: Place,
  problems: Problems,
): number[] {
  const own = hosts.slice(0, -1);
  if (centres.includes(name)) return own.flatMap(({ centre }, host) => (centre === name ? [host] : []));
  const members = own.slice(0, memberCount).map((host) => host.name);
  const member = members.indexOf(name);
  if (member >= 0) return [member];
  addUnknown(
    place,
    at,
    { what: "a centre or member", value: name, known: [...centres, ...members] },
    problems,
  );
  return [];
}
