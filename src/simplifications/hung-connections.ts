import { present } from "../base/assert.ts";
import { withNamespace } from "../base/metrics/subject.ts";
import { nameText } from "../base/words.ts";
import { isMultiplexed } from "../kube/api/services.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { ReadingChange, Simplification } from "./shared/definition.ts";
import { callsTo, type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

/** Its id is the Service, as `namespace/name`. */
export interface MultiplexedService extends Dependency {
  /** Continues "unless". */
  readonly worse: string;
}

export const SIMPLIFICATION: Simplification<MultiplexedService> = {
  name: "hungConnections",
  rank: 260,
  help: {
    description:
      "By default, each call opens a new connection. A gRPC or HTTP/2 client keeps one, even to a lost pod.",
    when: "A called Service with only such ports, and without a mesh, lost a pod with its node.",
  },
  remedy: {
    field: "workload.calls[].keepAliveFraction",
    text: "write 1, with the clients' keep-alive timeout as `deadConnectionTimeout`",
  },
  metrics: REQUESTS,
  ...fromDependencies(multiplexedServices),
  doubt: {
    rank: 20,
    reading: "Every call uses a kept connection.",
    assumed: "gRPC clients drop their connections to a lost pod",
    statedIn: "workload.calls.*.keepAliveFraction",
    worse: ({ evidence }) =>
      evidence.map(({ id, users, worse }) => ({
        id,
        of: present(users[0], "the Service has a caller"),
        worse,
        isTriedAlways: true,
        fields: withKeptConnections(id),
      })),
  },
};

function multiplexedServices({ model, graph }: CompiledInput): MultiplexedService[] {
  if (model.mesh !== undefined) return [];
  return [...graph.backends].flatMap(([service, workloads]): MultiplexedService[] => {
    const ports = service.ports.filter(({ name = "" }) => !/metrics|health/.test(name));
    if (ports.length === 0 || !ports.every(isMultiplexed)) return [];
    const users = callsTo(service, model)
      .filter(({ keepAlive }) => keepAlive === undefined)
      .map(({ from }) => from);
    const clients = `the gRPC or HTTP/2 clients of ${nameText(subjectOf(service))}`;
    const text = `${clients} drop their connections to a lost pod, which takes about 15m without keep-alive pings`;
    const worse = `${clients} keep their connections to a lost pod`;
    const needs = { kind: "everyPod", workloads: workloads.map(subjectOf) } as const;
    return users.length === 0 ? [] : [{ id: nameOf(service), users, needs, text, worse }];
  });
}

/** Lets every call to the Service use a kept connection, unless the scenario says how many do. */
function withKeptConnections(service: string): ReadingChange {
  return ({ workload }) => ({
    workload: {
      calls: (workload?.calls ?? []).map((call) =>
        withNamespace(call.to) === service
          ? { ...call, keepAliveFraction: call.keepAliveFraction ?? 1 }
          : call,
      ),
    },
  });
}
