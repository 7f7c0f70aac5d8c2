/** Chains whose inner entry point is deployed in only one centre, and the check of law 16 for entry points. */

import { present } from "../../../../src/base/assert.ts";
import { failureNameOf } from "../../../../src/base/failures/occurrence-names.ts";
import type { FailureTarget } from "../../../../src/base/failures/targets.ts";
import type { Replication } from "../../../../src/base/metrics/replication.ts";
import { type Micros, SECOND } from "../../../../src/base/units/time.ts";
import type { EntryPointHost } from "../../../../src/cluster/entry-points/rules/model.ts";
import type { Model } from "../../../../src/cluster/model/model.ts";
import type { Mapping } from "./draft.ts";
import type { Feature } from "./features.ts";

export const ENTRY_CHAINS: Readonly<Record<string, Feature>> = {
  entryChain: {
    chance: 0.08,
    centres: 2,
    excludes: ["loadBalancer", "cloudLoadBalancer", "announcedLocalService"],
    apply(d) {
      const [centre, kind] = [d.pick(d.centres), d.pick(["loadBalancer", "nginx", "vrrp", "bgp"])];
      const backends = kind === "loadBalancer" || kind === "nginx" ? d.sometimes({ to: d.centres }) : {};
      d.add(
        "network.entryPoints",
        { name: "outer", kind: d.pick(["vrrp", "bgp", "loadBalancer", "nodePort"]) },
        { name: "inner", kind, in: [centre], ...backends },
      );
      d.addFailure(
        d.pick<Mapping>([
          { kind: "crash", scope: { entryPoint: `inner-${centre}-0` } },
          { kind: "power", scope: { centre } },
        ]),
      );
    },
  },
};

/** With a load model, the requests that had passed before the failure can still be answered. */
const IN_FLIGHT_US = 30 * SECOND;
/** A load model does not report a smaller change of the success rate, so its series can keep such a remainder. */
const SERIES_RESOLUTION = 1e-3;

/**
 * Returns the intervals of the time series during which an entry point had no running host, and whether requests succeeded in
 * each. It reads only the injected failures and the time series, and nothing of the entry points' own state.
 */
export function intervalsWithoutHost(run: Replication, model: Model) {
  const { entryPoints = [] } = model.network;
  const { intervalUs, columns, rows } = run.series;
  const hosts = entryPoints.flatMap((entry) => entry.hosts);
  const outages = [...run.failures, ...(run.unfelt ?? [])].flatMap(({ failure, kind, atUs, endedUs }) => {
    const written = model.failures.find(({ name }) => name === failureNameOf(failure));
    if (written === undefined || (kind !== "power" && kind !== "crash")) return [];
    const fromUs = atUs + (model.load ? IN_FLIGHT_US : 0);
    return { fromUs, untilUs: endedUs ?? model.horizonUs, targets: written.targets };
  });
  const stops = (target: FailureTarget, host: EntryPointHost): boolean =>
    (target.kind === "entryPoint" && hosts[target.host] === host) ||
    (target.kind === "node" && target.node === host.node) ||
    (target.kind === "centre" && target.centre === host.centre) ||
    (target.kind === "site" && target.site === model.topology.centres[host.centre]?.site);
  const isDown = (host: EntryPointHost, startUs: Micros): boolean =>
    outages.some(
      ({ fromUs, untilUs, targets }) =>
        fromUs <= startUs && startUs + intervalUs <= untilUs && targets.some((target) => stops(target, host)),
    );
  const needed = entryPoints.filter((_, position) => isOnEveryPath(position, model));
  const services = model.traffic.filter(({ inCluster }) => !inCluster);
  return services.flatMap(({ namespace, service }) => {
    const column = columns.indexOf(`availability/${namespace}/${service}`);
    const offeredColumn = columns.indexOf(`offered/${namespace}/${service}`);
    // An address of MetalLB, for example, is on the way to its own Services only.
    const onTheWay = needed.filter(({ bypassedBy }) => !bypassedBy?.includes(`${namespace}/${service}`));
    return rows.flatMap((row, index) => {
      // The availability of an interval without requests is 1.
      if (row[offeredColumn] === 0) return [];
      const startUs = index * intervalUs;
      const lost = onTheWay.find((entry) => entry.hosts.every((host) => isDown(host, startUs)));
      const hasSuccesses = present(row[column], "a Service with users has a series") > SERIES_RESOLUTION;
      return lost ? { entryPoint: lost.name, service, startUs, hasSuccesses } : [];
    });
  });
}

/** Resolvers cache a name, and its record can lead to a centre that has none of the entry points up to this one. */
function isOnEveryPath(position: number, { network, topology }: Model): boolean {
  const chain = network.entryPoints?.slice(0, position + 1) ?? [];
  const entry = chain[position];
  if (entry === undefined || entry.kind === "dns" || entry.hosts.length === 0 || network.standby)
    return false;
  const name = chain.findLastIndex(({ kind }) => kind === "dns");
  const hasAny = (centre: number): boolean =>
    chain
      .slice(name + 1)
      .some((inner) =>
        inner.hosts.length > 0
          ? inner.hosts.some((host) => host.centre === centre)
          : "centres" in inner && inner.centres?.includes(centre),
      );
  return name < 0 || topology.centres.every(({ id }) => hasAny(id));
}
