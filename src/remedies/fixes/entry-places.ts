/** Remedies for entry points that cannot reach a working location, and for the address of the API. */

import { valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import { NLB_CROSS_ZONE } from "../../scenario/cloud-products.ts";
import { annotate, annotationsOf, cloudFront, statedEntry } from "./entry-settings.ts";
import { changeOf, defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep, withManualSteps } from "./manual-steps.ts";

const CROSS_ZONE_ATTRIBUTE = /(load_balancing\.cross_zone\.enabled\s*=\s*)\w+/;

export const FIXES = defineFixes({
  crossZone: { rank: RANK.setting, alternatives: [[crossZone]] },
  entryPlaces: { rank: RANK.setting, alternatives: [[entryPlaces]] },
  automaticFailback: { rank: RANK.setting, alternatives: [[automaticFailback]] },
  apiLoadBalancer: { rank: RANK.setting, alternatives: [[apiLoadBalancer]] },
});

function crossZone(situation: Situation): ReturnType<Proposal> {
  const { files, model } = situation;
  const entry = model.network.entryPoints?.find((one) => one.kind === "cloudLoadBalancer");
  const front = entry && cloudFront(situation, entry);
  if (entry === undefined || front === undefined || front.settings.crossZone) return undefined;
  const { sources, product } = front;
  const attributes = sources
    .flatMap((one) => Object.entries(annotationsOf(one)))
    .filter(([, text]) => CROSS_ZONE_ATTRIBUTE.test(String(text)));
  const hasFlag = sources.some((one) => NLB_CROSS_ZONE in annotationsOf(one));
  const needsFlag = product.zonal?.crossZone === false && (hasFlag || attributes.length === 0);
  const { path, stated } = statedEntry(files, entry.name);
  const edits = [
    ...attributes.flatMap(([key, text]) =>
      annotate(sources, key, String(text).replace(CROSS_ZONE_ATTRIBUTE, "$1true")),
    ),
    ...(needsFlag ? annotate(sources, NLB_CROSS_ZONE, "true") : []),
    ...(sources.length === 0 || stated.crossZone === false ? files.set(path, { crossZone: true }) : []),
  ];
  const change = changeOf(
    "crossZone false -> true",
    edits,
    "Traffic between zones is charged, and takes longer.",
  );
  const manualSteps = edits.some(({ object }) => sources.some(({ key }) => key === object))
    ? []
    : [scenarioOnlyStep(`Switch on cross-zone load balancing for the load balancer ${entry.name}`)];
  return change && { ...change, of: entry.name, manualSteps };
}

/** Requests pass every entry point, so those behind the blamed one must survive the failure too. */
function entryPlaces(situation: Situation): ReturnType<Proposal> {
  const { model, subject, failures } = situation;
  const entries = model.network.entryPoints ?? [];
  const [entry, ...inner] = entries.slice(
    Math.max(
      0,
      entries.findIndex(({ name }) => subject === `entryPoint/${name}`),
    ),
  );
  const lost = failures.flatMap((one) => lostCentresOf(one, model.topology));
  const isLost = ({ hosts }: EntryPointModel): boolean =>
    hosts.length > 0 &&
    hosts.every(({ centre }) => lost.includes(model.topology.centres[centre]?.name ?? ""));
  const first = withMorePlaces(entry, situation);
  const others = inner.filter(isLost).flatMap((one) => withMorePlaces(one, situation) ?? []);
  return (
    first && {
      ...first,
      of: listText([first, ...others].map(({ of }) => of)),
      edits: [first, ...others].flatMap(({ edits }) => edits),
      // An entry point must not send users to a place that lacks those behind it.
      manualSteps: [first, ...others].reverse().flatMap(({ manualSteps }) => manualSteps),
    }
  );
}

/** Gives an entry point a host outside the failure, or a DNS name or a cloud load balancer every zone that has nodes. */
function withMorePlaces(
  entry: EntryPointModel | undefined,
  { files, model: { topology }, failures }: Situation,
) {
  if (entry === undefined || entry.kind === "ingress") return undefined;
  const { path, stated } = statedEntry(files, entry.name);
  const field = stated.nodes ? "nodes" : "in";
  const old = stated[field];
  if (old === undefined || old.length !== statedEntry(files.original, entry.name).stated[field]?.length)
    return undefined;
  const hasHosts = entry.kind !== "dns" && entry.hosts.length > 0;
  const used =
    !hasHosts && "centres" in entry ? (entry.centres ?? []) : entry.hosts.map(({ centre }) => centre);
  const lost = failures.flatMap((one) => lostCentresOf(one, topology));
  const cluster = topology.centres[used[0] ?? 0]?.cluster;
  // A virtual IP moves only within one network, so the nearest centres come first.
  const isFar = (centre: number): number =>
    Number(topology.centres[centre]?.site !== topology.centres[used[0] ?? 0]?.site);
  const centres = topology.centres
    .filter(
      ({ id, cluster: own }) =>
        (entry.kind === "dns" || own === cluster) && topology.nodes.some((one) => one.centre === id),
    )
    .filter(({ id, name }) =>
      hasHosts ? !lost.includes(name) && !(entry.kind === "vrrp" && isFar(id)) : !used.includes(id),
    )
    .sort((a, b) => Number(used.includes(a.id)) - Number(used.includes(b.id)) || isFar(a.id) - isFar(b.id));
  const like = topology.nodes[entry.hosts[0]?.node ?? -1];
  const nodes = centres
    .flatMap(({ id }) => topology.nodes.filter(({ centre, name }) => centre === id && !old.includes(name)))
    .sort((a, b) => Number(b.pool === like?.pool) - Number(a.pool === like?.pool));
  const added = (field === "nodes" ? nodes : centres)
    .slice(0, hasHosts ? 1 : undefined)
    .map(({ name }) => name);
  if (added.length === 0) return undefined;
  return {
    of: entry.name,
    summary: `${field} [${old.join(", ")}] -> [${[...old, ...added].join(", ")}]`,
    edits: files.set(path, { [field]: [...old, ...added] }),
    caveats: [
      hasHosts ? "The price leaves out the second host." : "Users then also enter at the added locations.",
    ],
    manualSteps: [
      scenarioOnlyStep(
        hasHosts
          ? `Run the entry point ${entry.name} ${field === "nodes" ? "on node" : "on a host in"} ${listText(added)} too`
          : `Add ${listText(added, added.length)} to the ${field === "nodes" ? "nodes" : "locations"} of the entry point ${entry.name}`,
      ),
    ],
  };
}

function automaticFailback({ files, model: { network } }: Situation): ReturnType<Proposal> {
  const name = network.entryPoints?.find((one) => one.kind === "dns" && one.isFailbackManual)?.name;
  if (name === undefined) return undefined;
  const edits = files.set(statedEntry(files, name).path, { failback: "automatic" });
  const change = changeOf(
    "failback manual -> automatic",
    edits,
    "Users return to a location before people have checked it.",
  );
  const step = scenarioOnlyStep(`Configure the DNS service ${name} to fail back automatically`);
  return change && { ...change, of: name, manualSteps: [step] };
}

function apiLoadBalancer({ files, model }: Situation): ReturnType<Proposal> {
  const paths = clustersOf(model).map((_, index) => [...files.controlPlaneOf(index), "apiServer"]);
  const nodeIn = (one: typeof files, path: (typeof paths)[number]) =>
    valueAt(one.field(path), ["clients", "node"]);
  const own = paths.filter((path) => nodeIn(files.original, path) !== undefined);
  if (own[0] === undefined)
    return {
      obstacle: "Seatrial cannot choose the virtual IP that would be kubeadm's controlPlaneEndpoint.",
    };
  const change = changeOf(
    `apiServer.clients ${nodeIn(files.original, own[0])} -> all`,
    own.flatMap((path) => files.set(path, { clients: "all" })),
    "The price leaves out the load balancer or virtual IP of the API.",
  );
  return withManualSteps(change, [
    scenarioOnlyStep("Provide a load balancer or a virtual IP in front of all API servers"),
    "Add the address of that load balancer or virtual IP to the certificate of each API server.",
    "Once the API servers have their new certificates, put that address into every kubeconfig, including those of the kubelets and kube-proxy.",
  ]);
}
