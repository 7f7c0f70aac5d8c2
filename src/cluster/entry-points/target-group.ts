/**
 * The targets to which a load balancer sends one Service's requests: nodes or pods. A target is in rotation when it
 * is registered and passes its health checks. Both states lag behind the cluster, which is why requests are lost.
 *
 * With `externalTrafficPolicy: Local`, the health check of a node goes to the Service's healthCheckNodePort, which
 * succeeds only while the node's kube-proxy knows a ready endpoint on that node.
 */
import type { Micros } from "../../base/units/time.ts";
import type { Provider } from "../core.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { readyEndpoints } from "../traffic/rules/endpoint-choice.ts";
import type { EntryPointContext } from "./entry-point.ts";
import { PathChecks } from "./path-checks.ts";
import type { HealthCheck } from "./rules/model.ts";

/** How a target reacts to a health check. */
export type CheckResponse = "passes" | "fails" | "silent";

export interface TargetRules {
  readonly name: string;
  readonly targets: "nodes" | "pods";
  readonly centres: readonly number[];
  /** Returns how long health checks take to notice a new response. Undefined if there are no health checks. */
  readonly checkDelayUs: ((response: CheckResponse, isNew: boolean, random: number) => Micros) | undefined;
  /** Set if the health checks reach each target over the network of its own centre. */
  readonly check?: HealthCheck;
  readonly registrationUs: Micros;
  readonly deregistrationUs: Micros;
  /** Whether a readiness gate has already waited for a new pod to be registered and healthy. */
  readonly isGated?: boolean;
  /** Where all registered targets are used if none is healthy: in each centre on its own, or in all together. */
  readonly failsOpen?: "centre" | "all" | undefined;
  /** Whether a request that a target drops is sent to another target. */
  readonly redispatches?: boolean;
  /** Set if targets are registered and deregistered through the provider's API. */
  readonly provider?: Provider | undefined;
  readonly excludes?: (node: number) => boolean;
}

interface Target {
  /** The id of the node or pod. */
  readonly id: number;
  readonly node: number;
  readonly centre: number;
  /** Indices into `context.views`. */
  readonly registered: number;
  readonly healthy: number;
  /** True until the target has passed its first health check. */
  isNew: boolean;
  /** Set while a change of its registration is being retried. */
  waitsForProvider?: boolean;
}

/** The targets of one centre. */
export interface CentreTargets {
  readonly inRotation: number;
  /** How many of those in rotation accept connections. */
  readonly upInRotation: number;
  readonly hasHealthy: boolean;
  /** Whether a working target is waiting to be registered or to pass its health checks. */
  readonly hasPending: boolean;
  /** Whether the network makes the health checks of a working target fail. */
  readonly hasUnreachable: boolean;
  /** The pods behind the targets that are up. Undefined if the nodes forward to any endpoint. */
  readonly groups: readonly EndpointGroup[] | undefined;
}

export class TargetGroup {
  readonly #rules: TargetRules;
  readonly #service: number;
  readonly #context: EntryPointContext;
  readonly #onChange: (sinceUs: Micros) => void;
  readonly #targets = new Map<number, Target>();
  readonly #pathChecks: PathChecks | undefined;
  /** Whether a node forwards only to its own pods, and whether it at least prefers them. */
  readonly #isLocal: boolean;
  readonly #isPerNode: boolean;
  /** The nodes whose kube-proxy knows a ready endpoint of its own, by centre. */
  readonly #nodesWithPods: ReadonlySet<number>[] = [];
  #readyPods: ReadonlySet<number> = new Set();
  #byCentre: readonly CentreTargets[] | undefined;

  /** `onChange` is called when the targets in rotation may have changed, with the time of the cause. */
  constructor(
    rules: TargetRules,
    service: number,
    context: EntryPointContext,
    onChange: (sinceUs: Micros) => void,
  ) {
    this.#rules = rules;
    this.#service = service;
    this.#context = context;
    this.#onChange = onChange;
    this.#pathChecks =
      rules.check &&
      new PathChecks(`${rules.name}/${service}`, rules.check, context, (sinceUs) => this.#changed(sinceUs));
    const { routing } = context.core.store.service(service);
    this.#isLocal = rules.targets === "nodes" && routing?.externalLocal === true;
    this.#isPerNode = rules.targets === "nodes" && isForwardedPerNode(context, service);
    if (rules.targets === "pods") this.#watchPods();
    else this.#watchNodes();
  }

  at(centre: number): CentreTargets {
    this.#byCentre ??= this.#summarise();
    return this.#byCentre[centre] as CentreTargets;
  }

  /** Must be called at the start of the run, and when nodes may have failed or recovered. */
  refresh(): void {
    const { store, model } = this.#context.core;
    if (this.#rules.targets === "pods") {
      const { endpoints, details } = store.service(this.#service);
      this.#readyPods = new Set(readyEndpoints({ pods: endpoints, details }));
      for (const pod of this.#readyPods) this.#add(pod, store.pod(pod).node);
    } else {
      for (const centre of this.#rules.centres) this.#readEndpoints(centre);
      for (const { id } of model.topology.nodes) this.#add(id, id);
    }
    for (const target of this.#targets.values()) this.#update(target);
    this.#byCentre = undefined;
  }

  #watchPods(): void {
    const { core, serving } = this.#context;
    core.store.listen((change) => {
      if (change.type === "endpoints" && change.service === this.#service) this.refresh();
    });
    serving.onServing(({ id }) => {
      const target = this.#targets.get(id);
      if (target !== undefined) this.#update(target);
    });
  }

  #watchNodes(): void {
    const { core, proxies } = this.#context;
    core.store.listen((change) => {
      if (change.type !== "nodeAdded" && change.type !== "nodeRemoved" && change.type !== "nodeTaints")
        return;
      const target = this.#targets.get(change.node);
      if (target === undefined) return;
      this.#update(target);
      if (change.type !== "nodeTaints") this.#changed(core.sim.now);
    });
    if (!this.#isPerNode) return;
    proxies.onChange((service, centre) => {
      if (service !== this.#service) return;
      this.#readEndpoints(centre);
      for (const target of this.#targets.values()) if (target.centre === centre) this.#update(target);
      this.#byCentre = undefined;
      if (this.#rules.redispatches) this.#changed(core.sim.now);
    });
  }

  #readEndpoints(centre: number): void {
    if (!this.#isLocal) return;
    const nodes = [...this.#context.selection.byNode(this.#service, centre)];
    this.#nodesWithPods[centre] = new Set(
      nodes.flatMap(([node, { ready }]) => (ready.length > 0 ? [node] : [])),
    );
  }

  #add(id: number, node: number): void {
    if (this.#targets.has(id)) return;
    const { core, views } = this.#context;
    const centre = core.model.topology.nodes[node]?.centre ?? -1;
    if (!this.#rules.centres.includes(centre)) return;
    const onObserved = (sinceUs: Micros): void => {
      if (views.isObservedUp(target.healthy)) target.isNew = false;
      this.#update(target);
      this.#changed(sinceUs);
    };
    const isRegistered =
      this.#isListed(id) && this.#needsNoWait(id) && this.#rules.provider?.faultAt(node) === undefined;
    const isInUse = isRegistered && this.#responseOf(id, node, centre) === "passes";
    const registered = views.add(onObserved, isRegistered);
    const target: Target = {
      id,
      node,
      centre,
      registered,
      healthy: views.add(onObserved, isInUse),
      isNew: !isInUse,
    };
    this.#targets.set(id, target);
    // A load balancer that fails open may also use a target that fails its health checks.
    const mayGetRequests = isInUse || (isRegistered && this.#rules.failsOpen !== undefined);
    // The new target is announced in an event of its own, because the store may be in the middle of a write.
    if (mayGetRequests && core.sim.now > 0) views.suspend(registered, 0);
  }

  #update(target: Target): void {
    const { views } = this.#context;
    const { name, targets, checkDelayUs, registrationUs, deregistrationUs } = this.#rules;
    const { id, node, centre } = target;
    const isListed = this.#isListed(id);
    const isImmediate = target.isNew && this.#needsNoWait(id);
    if (isListed !== views.isUp(target.registered)) this.#callProvider(target);
    if (!target.waitsForProvider)
      views.setActual(target.registered, isListed, () =>
        isListed ? (isImmediate ? 0 : registrationUs) : deregistrationUs,
      );
    const isRegistered = views.isObservedUp(target.registered);
    if (targets === "pods" && !isListed && !isRegistered && !target.waitsForProvider) {
      views.setActual(target.healthy, views.isObservedUp(target.healthy), () => 0);
      this.#pathChecks?.setFailureRate(id, 0);
      this.#targets.delete(id);
      return;
    }
    if (checkDelayUs === undefined || !isRegistered) return;
    this.#pathChecks?.setPath(id, centre, centre);
    const response = this.#responseOf(id, node, centre);
    views.setActual(target.healthy, response === "passes", () => {
      const random = this.#context.randomFor(`${name}/${this.#service}/${targets}/${id}`)();
      // A node that was registered long ago has been failing its health checks, so it needs all successes.
      return isImmediate ? 0 : checkDelayUs(response, target.isNew && targets === "pods", random);
    });
  }

  #callProvider(target: Target): void {
    const { provider } = this.#rules;
    if (target.waitsForProvider || provider?.faultAt(target.node) === undefined) return;
    target.waitsForProvider = true;
    provider.retry("targets", target.node, () => {
      target.waitsForProvider = false;
      this.#update(target);
    });
  }

  /** The warm-up stands for the cluster's past, so a target that first appears in it is in use at once. */
  #needsNoWait(id: number): boolean {
    const { sim, model, store } = this.#context.core;
    if (sim.now <= model.warmUpUs) return true;
    // A gate holds back only a pod's first start.
    const pod = this.#rules.isGated ? store.pod(id) : undefined;
    return pod?.restarts === 0 && pod.readyUs === pod.readyChangedUs;
  }

  #isListed(id: number): boolean {
    if (this.#rules.targets === "pods") return this.#readyPods.has(id);
    return this.#context.core.store.node(id).exists && this.#rules.excludes?.(id) !== true;
  }

  #isUp(node: number): boolean {
    return this.#context.isNodeUp(node) && this.#context.core.store.node(node).exists;
  }

  #responseOf(id: number, node: number, centre: number): CheckResponse {
    const { core, serving } = this.#context;
    if (!this.#isUp(node)) return "silent";
    const passes =
      this.#rules.targets === "pods"
        ? serving.isServing(core.store.pod(id), this.#service)
        : !this.#isLocal || this.#nodesWithPods[centre]?.has(node) === true;
    return passes ? "passes" : "fails";
  }

  #changed(sinceUs: Micros): void {
    this.#byCentre = undefined;
    this.#onChange(sinceUs);
  }

  #summarise(): CentreTargets[] {
    const { core, views } = this.#context;
    const { failsOpen, checkDelayUs } = this.#rules;
    const isRegistered = (target: Target): boolean => views.isObservedUp(target.registered);
    const works = (target: Target): boolean =>
      isRegistered(target) && (checkDelayUs === undefined || views.isObservedUp(target.healthy));
    const isHealthy = (target: Target): boolean =>
      works(target) && this.#pathChecks?.passes(target.id) !== false;
    const all = [...this.#targets.values()];
    const isOpen = failsOpen === "centre" || (failsOpen === "all" && !all.some(isHealthy));
    const byCentre = Map.groupBy(all, ({ centre }) => centre);
    return core.model.topology.centres.map(({ id: centre }) => {
      const targets = byCentre.get(centre) ?? [];
      const healthy = targets.filter(isHealthy);
      const inRotation = healthy.length === 0 && isOpen ? targets.filter(isRegistered) : healthy;
      const up = inRotation.filter(({ node }) => this.#isUp(node));
      const isPending = (one: Target): boolean =>
        !works(one) && this.#isListed(one.id) && this.#responseOf(one.id, one.node, centre) === "passes";
      return {
        inRotation: inRotation.length,
        hasHealthy: healthy.length > 0,
        hasPending: targets.some(isPending),
        hasUnreachable: targets.some((one) => works(one) && !isHealthy(one)),
        ...this.#podsBehind(up, centre),
      };
    });
  }

  #podsBehind(up: readonly Target[], centre: number): Pick<CentreTargets, "upInRotation" | "groups"> {
    const { name, targets, checkDelayUs, redispatches } = this.#rules;
    const balancer = checkDelayUs === undefined ? {} : { balancer: { name, targets } };
    if (up.length === 0 || (targets === "nodes" && !this.#isPerNode))
      return { upInRotation: up.length, groups: undefined };
    if (targets === "pods")
      return {
        upInRotation: up.length,
        groups: [{ pods: up.map(({ id }) => id), fraction: 1, ...balancer }],
      };
    const nodes = up.map(({ node }) => node);
    return podsBehindNodes(this.#context, this.#service, centre, nodes, { ...balancer, redispatches });
  }
}

/**
 * Returns the pods to which the kube-proxies of some nodes of a centre forward external requests, if that depends on
 * the node. With `redispatches`, a node that drops them does not count.
 */
export function podsBehindNodes(
  { core, selection }: EntryPointContext,
  service: number,
  centre: number,
  nodes: readonly number[],
  { balancer, redispatches }: { balancer?: EndpointGroup["balancer"]; redispatches?: boolean | undefined },
): Pick<CentreTargets, "upInRotation" | "groups"> {
  const isLocal = core.store.service(service).routing?.externalLocal === true;
  const byNode = selection.byNode(service, centre);
  const lists = nodes
    .map((node) => {
      const { ready = [], terminating = [] } = byNode.get(node) ?? {};
      return ready.length > 0 || !isLocal ? ready : terminating;
    })
    .filter((pods) => pods.length > 0 || !(redispatches && isLocal));
  const elsewhere = isLocal ? [] : selection.ofKubeProxy(service, centre, true, -1);
  // The pods of nodes that have equally many get equal fractions, so they form one group.
  const groups = [...Map.groupBy(lists, ({ length }) => length)].map(([podCount, equal]) => ({
    pods: podCount === 0 ? elsewhere : equal.flat(),
    fraction: equal.length / lists.length,
    ...(balancer && { balancer }),
  }));
  return { upInRotation: lists.length, groups: groups.length === 0 ? undefined : groups };
}

/** Whether the pods that get an external request depend on the node at which it arrives. */
export function isForwardedPerNode({ core }: EntryPointContext, service: number): boolean {
  const { routing } = core.store.service(service);
  return routing?.externalLocal === true || routing?.prefersNode === true;
}
