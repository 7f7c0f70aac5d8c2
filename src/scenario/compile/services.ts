/**
 * Compiles the Services, their users and the workloads behind them. These parts of a model are compiled in the same
 * way for one cluster (cluster.ts) and for the merged objects of several (cluster-set.ts).
 */

import type { Model } from "../../cluster/model/model.ts";
import type { Job } from "../../kube/api/workloads.ts";
import type { Topology } from "../../topology/topology.ts";
import { findApplications } from "../applications/find.ts";
import { resolveServices } from "../applications/services.ts";
import { noteUnusedCalls, warnOfUnreachedCosts } from "../call-graph.ts";
import { compileDiscovery } from "../discovery.ts";
import type { Completed } from "../evidence/facts.ts";
import { withIngressControllers } from "../evidence/ingress.ts";
import { withUnfoundServices } from "../evidence/unfound-services.ts";
import { withExternalServices } from "../external/compile.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { withDeclaredStorage } from "../storage/compile.ts";
import { withStorageSettings } from "../storage/product-settings.ts";
import { usersOfServices } from "../traffic.ts";
import { compileNetwork } from "./control-plane.ts";
import { withDefaultTraffic } from "./default-traffic.ts";
import { withDevices } from "./devices.ts";
import { compileInitContainers } from "./init-containers.ts";
import { compileLoad } from "./load.ts";
import { compileMesh } from "./meshes.ts";
import type { ObjectContext, WrittenObjects } from "./objects.ts";
import { withOverriddenRates, withOverriddenSizes } from "./overrides.ts";
import { compileRequestPath } from "./request-path.ts";
import { noteRequestPathLimits } from "./request-path-limits.ts";
import { withWellKnownZones } from "./storage-zones.ts";
import { compileTimings } from "./timings.ts";
import { warnOfUnreachablePorts, withUnreachablePorts } from "./unreachable-ports.ts";
import { compileTraffic } from "./workload.ts";

type Services = ReturnType<typeof compileServices>;
type Requests = ReturnType<typeof compileRequests>;
type Traffic = Model["traffic"][number];

interface Scope extends Services {
  readonly topology: Topology;
  /** The runs of the CronJobs. */
  readonly jobs: readonly Job[];
}

/** Adds what the manifests show about the path of a request. */
export function withRequestFacts(given: Completed, context: ObjectContext): Completed {
  return withUnreachablePorts(withIngressControllers(given, context), context);
}

/** Finds the applications and the users, and completes the Services and volumes for them. */
export function compileServices(spec: ScenarioSpec, written: WrittenObjects, context: ObjectContext) {
  const overrides = spec.workload?.overrides ?? [];
  const found = withOverriddenSizes(findApplications(spec, written, context), overrides);
  const resolved = resolveServices(found.found, written.objects);
  const zoned = withStorageSettings(
    withDeclaredStorage(withWellKnownZones(resolved.objects, spec.topology, written.nodes), spec),
    spec,
  );
  const applied = {
    ...written,
    objects: withExternalServices(spec, withDevices(zoned, spec.topology), context),
  };
  const { users, missing } = usersOfServices(spec, applied, context.place, context.problems);
  const loaded = missing.length === 0 ? applied : { ...applied, objects: [...applied.objects, ...missing] };
  return { found, resolved, users, loaded };
}

/** Compiles the traffic and the load that it causes. `placeDefault` adjusts each entry that `defaultTraffic` adds. */
export function compileRequests(
  spec: ScenarioSpec,
  { users, loaded, topology, jobs }: Scope,
  context: ObjectContext,
  placeDefault = (traffic: Traffic): Traffic => traffic,
) {
  const { place, problems } = context;
  const { workload = {} } = spec;
  const listed = compileTraffic(users, loaded, topology, place, problems);
  const traffic = withDefaultTraffic(listed, workload.defaultTraffic, loaded, topology, place, problems).map(
    (one) => (listed.includes(one) ? one : placeDefault(one)),
  );
  // A series is compiled to multiples of the written rates, so that it grows with them.
  return {
    traffic: traffic.map((one) => withOverriddenRates(one, workload.overrides ?? [])),
    load: compileLoad(workload, users, traffic, loaded, jobs, context),
  };
}

/** Compiles and checks the request paths. `otherwise` is the discovery to use if the objects need none. */
export function compilePaths(
  spec: ScenarioSpec,
  { users, loaded, topology }: Scope,
  traffic: readonly Traffic[],
  context: ObjectContext,
  otherwise?: Model["discovery"],
) {
  const { place, problems } = context;
  const { workload = {} } = spec;
  const network = compileRequestPath(spec, topology, loaded, traffic, context);
  const stated = compileDiscovery(spec, loaded, place, problems, users, network.container);
  const discovery = stated ? withUnfoundServices(stated, loaded.objects, context) : otherwise;
  noteRequestPathLimits(spec, users, loaded, place, problems);
  warnOfUnreachablePorts(workload, users, traffic, loaded, place, problems);
  warnOfUnreachedCosts(workload, traffic, discovery, loaded, place, problems);
  return { network: { ...compileNetwork(spec.network ?? {}), ...network }, discovery };
}

/** Adds the timings and init containers of single workloads. */
export function withWorkloadTimings(
  kubelet: Model["kubelet"],
  { workload = {} }: ScenarioSpec,
  { loaded, jobs }: Scope,
  context: ObjectContext,
): Model["kubelet"] {
  return {
    ...kubelet,
    ...compileTimings(workload.timings ?? [], kubelet, loaded, jobs, context),
    ...compileInitContainers(workload.initContainers ?? [], loaded, jobs, context),
  };
}

/** Returns the fields of the model that say how workloads call each other. */
export function callFields(
  spec: ScenarioSpec,
  { loaded: { objects } }: Scope,
  { traffic, load }: Requests,
  { network, discovery }: ReturnType<typeof compilePaths>,
  context: ObjectContext,
) {
  const { entryPoints } = network;
  const fields = {
    ...(discovery && { discovery }),
    ...compileMesh(
      { objects, traffic, ...(load && { load }), calls: discovery?.calls ?? [], entryPoints },
      context,
    ),
  };
  noteUnusedCalls(spec, { objects, traffic, network, ...fields }, context.place, context.problems);
  return fields;
}
