/** Resolves the name of a centre or an etcd member to hosts. */
import type { HostModel } from "../../etcd/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { addUnknown, type Place } from "../shape.ts";

/**
 * Returns the hosts in a centre, or the host of one member. The last entry of `hosts` runs operator commands
 * and is never included. An unknown name is reported as an error.
 */
export function hostsNamed(
  name: string,
  centres: readonly string[],
  hosts: readonly HostModel[],
  memberCount: number,
  at: readonly (string | number)[],
  place: Place,
  problems: Problems,
): number[] {
  const candidates = hosts.slice(0, -1);
  if (centres.includes(name))
    return candidates.flatMap(({ centre }, host) => (centre === name ? [host] : []));
  const members = candidates.slice(0, memberCount).map((host) => host.name);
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
