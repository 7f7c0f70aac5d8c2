/** The worse reading of a dependency is a call that every request makes. A pod stands in for a node or a zone. */

import { withNamespace } from "../../base/metrics/subject.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import type { HiddenDependency } from "../../cluster/model/dependencies.js";
import type { Model } from "../../cluster/model/model.js";
import { workloadsBehind } from "../../cluster/model/request-rates.js";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.js";
import type { DoubtReading } from "./table.js";

/** The namespace of the stand-ins, which no quota or NetworkPolicy of the user's applies to. */
const NAMESPACE = "stand-ins";
const NAME_MAX = 63;

export function dependencyReading(dependency: HiddenDependency, model: Model): DoubtReading | undefined {
  const { users, needs, text, worse } = dependency;
  const fields = worse === undefined ? undefined : fieldsOf(dependency, model);
  const [of] = users;
  if (worse === undefined || fields === undefined || of === undefined) return undefined;
  return { of, use: text, worse, fields, ...("workloads" in needs && { isTriedAlways: true }) };
}

function fieldsOf(dependency: HiddenDependency, model: Model): DoubtReading["fields"] | undefined {
  const { name, users, needs, call, isApi } = dependency;
  const callers = users.includes("cluster")
    ? model.traffic.flatMap((one) => workloadsBehind(one, model))
    : users;
  if (name === "hungConnections")
    return ({ workload }) => ({
      workload: {
        calls: (workload?.calls ?? []).map((one) =>
          withNamespace(one.to) === call?.to
            ? { ...one, keepAliveFraction: one.keepAliveFraction ?? 1 }
            : one,
        ),
      },
    });
  if (call !== undefined) return withCalls(callers, [call]);
  switch (needs.kind) {
    case "node":
      if (!isApi) return withStandIns(callers, "node", LABEL_HOSTNAME, [labelOf(needs.name, model)]);
      return ({ controlPlane }) => ({
        controlPlane: {
          ...controlPlane,
          apiServer: { ...controlPlane?.apiServer, clients: { node: needs.name } },
        },
      });
    case "centre": {
      const nodes = model.topology.nodes.filter(({ centre }) => centre === (needs.centre ?? centre));
      const zones = [...new Set(nodes.flatMap(({ labels }) => labels[LABEL_ZONE] ?? []))];
      return zones.length === 0 ? undefined : withStandIns(callers, "zone", LABEL_ZONE, zones);
    }
    case "somePod": {
      const services = needs.workloads.flatMap((one) => serviceOf(one, model) ?? []);
      if (isApi || services.length < needs.workloads.length) return undefined;
      const others = callers.filter((one) => !needs.workloads.includes(one));
      return withCalls(
        others,
        Array.from(new Set(services), (to) => ({ to })),
      );
    }
    default:
      return undefined;
  }
}

function labelOf(node: string, { topology }: Model): string {
  return topology.nodes.find(({ name }) => name === node)?.labels[LABEL_HOSTNAME] ?? node;
}

function serviceOf(workload: string, model: Model): string | undefined {
  const found = model.objects.find(
    ({ kind, metadata: { namespace, name } }) =>
      kind === "Service" && workloadsBehind({ namespace, service: name }, model).includes(workload),
  );
  return found && `${found.metadata.namespace}/${found.metadata.name}`;
}

function withCalls(
  callers: readonly string[],
  callees: readonly NonNullable<HiddenDependency["call"]>[],
): DoubtReading["fields"] {
  const added = [...new Set(callers)].flatMap((from) => callees.map((callee) => ({ from, ...callee })));
  return ({ workload }) => ({ workload: { calls: withAdded(workload?.calls, added) } });
}

/** Adds a pod for each value of the node label. It needs no resources, and returns with its node. */
function withStandIns(
  callers: readonly string[],
  prefix: string,
  label: string,
  values: readonly string[],
): DoubtReading["fields"] {
  const nameOf = (value: string): string =>
    `${prefix}-${value.toLowerCase().replace(/[^a-z0-9]+/g, "-")}`.slice(0, NAME_MAX).replace(/-$/, "");
  const objects = values.flatMap((value) => {
    const [metadata, labels] = [{ name: nameOf(value), namespace: NAMESPACE }, { app: nameOf(value) }];
    const spec = {
      nodeSelector: { [label]: value },
      tolerations: [{ operator: "Exists" }],
      containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10" }],
    };
    const template = { metadata: { labels }, spec };
    return [
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata,
        spec: { selector: { matchLabels: labels }, template },
      },
      { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    ];
  });
  const calling = withCalls(
    callers,
    values.map((value) => ({ to: `${NAMESPACE}/${nameOf(value)}` })),
  );
  return (spec) => ({
    workload: { ...calling(spec).workload, objects: withAdded(spec.workload?.objects, objects) },
  });
}

/** Several dependencies can need the same thing. */
function withAdded<Item>(own: readonly Item[] | undefined, added: readonly Item[]): Item[] {
  return [...(own ?? []), ...added.filter((one) => !own?.some((other) => isDeepEqual(one, other)))];
}
