/**
 * Fake kubelets for a real control plane that is reached through `kubectl proxy`. Pods become Ready about 3 s
 * after they are bound, are removed 1.5 s after they are deleted, and succeed after the duration in their
 * annotation. All pod creations and deletions are recorded.
 */

export interface PodEvent {
  readonly atMs: number;
  readonly namespace: string;
  readonly what: "created" | "deleted";
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface Pod {
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName?: string; readonly restartPolicy?: string };
  readonly status: { readonly phase?: string };
}

const START_MS = 3_000;
/**
 * Pods of one namespace that are bound within this time of the first become Ready at the same moment.
 * Otherwise, delays on a busy machine could split one batch of pods into two in the recording.
 */
const TOGETHER_MS = 1_000;
const TERMINATION_MS = 1_500;
const LEASE_MS = 10_000;

export async function send(
  url: string,
  method: string,
  body?: object,
  type = "application/json",
): Promise<unknown> {
  const response = await fetch(url, {
    method,
    headers: { "content-type": type },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return response.json();
}

export class FakeKubelets {
  readonly events: PodEvent[] = [];
  readonly #server: string;
  readonly #count: number;
  readonly #bound = new Set<string>();
  readonly #ending = new Set<string>();
  readonly #created = new Set<string>();
  readonly #running = new Map<string, Pod>();
  /** For each namespace, the time at which its most recently bound pods become Ready. */
  readonly #readyMs = new Map<string, number>();
  readonly #unready = new Set<string>();
  readonly #watch = new AbortController();
  #renewal: NodeJS.Timeout | undefined;

  constructor(server: string, count: number) {
    this.#server = server;
    this.#count = count;
  }

  async start(): Promise<void> {
    for (let nth = 0; nth < this.#count; nth++) {
      const amounts = { cpu: "64", memory: "256Gi", pods: "500" };
      const conditions = [
        { type: "Ready", status: "True", reason: "KubeletReady", lastHeartbeatTime: now() },
      ];
      // A Node left over from an earlier recording would be NotReady by now.
      await send(`${this.#server}/api/v1/nodes/node-${nth}`, "DELETE");
      const node = {
        metadata: { name: `node-${nth}` },
        status: { capacity: amounts, allocatable: amounts, conditions },
      };
      await send(`${this.#server}/api/v1/nodes`, "POST", node);
    }
    await this.#renew();
    this.#renewal = setInterval(() => void this.#renew(), LEASE_MS);
    void this.#listen();
  }

  async stop(): Promise<void> {
    clearInterval(this.#renewal);
    this.#watch.abort();
    for (let nth = 0; nth < this.#count; nth++)
      await send(`${this.#server}/api/v1/nodes/node-${nth}`, "DELETE");
  }

  /** Fails the oldest running pods of the namespace. */
  async fail(namespace: string, count: number): Promise<void> {
    const pods = [...this.#running.values()].filter(({ metadata }) => metadata.namespace === namespace);
    await Promise.all(pods.slice(0, count).map((pod) => this.#report(pod, "Failed")));
  }

  /** Evicts the oldest running pods of the namespace. */
  async evict(namespace: string, count: number): Promise<void> {
    const pods = [...this.#running.values()].filter(({ metadata }) => metadata.namespace === namespace);
    for (const pod of pods.slice(0, count)) {
      const { name } = pod.metadata;
      const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
      await send(`${this.#urlOf(pod)}/eviction`, "POST", eviction);
    }
  }

  /** Makes the oldest running pods of the namespace lose readiness. */
  async loseReadiness(namespace: string, count: number): Promise<void> {
    const pods = [...this.#running.values()].filter(({ metadata }) => metadata.namespace === namespace);
    for (const pod of pods.slice(0, count)) {
      this.#unready.add(pod.metadata.uid);
      await this.#report(pod, "Running", false);
    }
  }

  /** Returns the names of the namespace's running pods whose readiness equals `ready`. */
  podsOf(namespace: string, ready: boolean): string[] {
    return [...this.#running.values()]
      .filter(({ metadata }) => metadata.namespace === namespace && this.#unready.has(metadata.uid) !== ready)
      .map(({ metadata }) => metadata.name);
  }

  async #renew(): Promise<void> {
    const leases = `${this.#server}/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases`;
    for (let nth = 0; nth < this.#count; nth++) {
      const name = `node-${nth}`;
      const spec = {
        holderIdentity: name,
        leaseDurationSeconds: 40,
        renewTime: new Date().toISOString().replace("Z", "000Z"),
      };
      const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name }, spec };
      const renewed = (await send(
        `${leases}/${name}`,
        "PATCH",
        { spec },
        "application/merge-patch+json",
      )) as { kind: string };
      if (renewed.kind === "Status") await send(leases, "POST", lease);
    }
  }

  /** Watches pods. The server may end a watch at any time, and the next one starts with all existing pods. */
  async #listen(): Promise<void> {
    while (!this.#watch.signal.aborted) {
      try {
        await this.#follow();
      } catch (error) {
        if (!this.#watch.signal.aborted) throw error;
      }
    }
  }

  async #follow(): Promise<void> {
    const response = await fetch(`${this.#server}/api/v1/pods?watch=1`, { signal: this.#watch.signal });
    const decoder = new TextDecoder();
    let text = "";
    for await (const part of response.body ?? []) {
      text += decoder.decode(part, { stream: true });
      const lines = text.split("\n");
      text = lines.pop() ?? "";
      for (const line of lines) {
        const event = JSON.parse(line);
        if (event.type === "ERROR") return;
        this.#onWatchEvent(event);
      }
    }
  }

  #onWatchEvent({ type, object: pod }: { readonly type: string; readonly object: Pod }): void {
    const { uid, deletionTimestamp } = pod.metadata;
    if (!this.#created.has(uid)) this.#record("created", pod, this.#created);
    if (type === "DELETED") {
      // An unbound pod is removed immediately.
      if (!this.#ending.has(uid)) this.#record("deleted", pod, this.#ending);
      this.#running.delete(uid);
    } else if (deletionTimestamp !== undefined) {
      if (this.#ending.has(uid)) return;
      this.#record("deleted", pod, this.#ending);
      setTimeout(() => void this.#end(pod), TERMINATION_MS);
    } else if (pod.spec.nodeName !== undefined && !this.#bound.has(uid)) {
      this.#bound.add(uid);
      const { namespace } = pod.metadata;
      const nowMs = Date.now();
      const first = this.#readyMs.get(namespace) ?? 0;
      const readyMs = first - nowMs > START_MS - TOGETHER_MS ? first : nowMs + START_MS;
      this.#readyMs.set(namespace, readyMs);
      setTimeout(() => void this.#run(pod), readyMs - nowMs);
    }
  }

  #record(what: PodEvent["what"], { metadata }: Pod, seen: Set<string>): void {
    const { uid, namespace, name, labels = {} } = metadata;
    seen.add(uid);
    this.events.push({ atMs: Date.now(), namespace, what, name, labels });
  }

  async #run(pod: Pod): Promise<void> {
    const { uid, annotations = {} } = pod.metadata;
    if (this.#ending.has(uid)) return;
    this.#running.set(uid, pod);
    await this.#report(pod, "Running");
    const seconds = Number.parseFloat(annotations["seatrial.dev/duration"] ?? "");
    const succeed = (): void => {
      if (!this.#ending.has(uid)) void this.#report(pod, "Succeeded");
    };
    if (seconds > 0) setTimeout(succeed, seconds * 1000);
  }

  /**
   * Finishes a pod's deletion as a kubelet does. Unless its restartPolicy is Always, the pod is first
   * reported as Failed.
   */
  async #end(pod: Pod): Promise<void> {
    if (pod.spec.restartPolicy !== "Always") await this.#report(pod, "Failed");
    this.#running.delete(pod.metadata.uid);
    await send(`${this.#urlOf(pod)}?gracePeriodSeconds=0`, "DELETE");
  }

  async #report(pod: Pod, phase: string, ready = phase === "Running"): Promise<void> {
    const { uid } = pod.metadata;
    if (!this.#running.has(uid)) return;
    if (phase !== "Running") this.#running.delete(uid);
    const status = ready ? "True" : "False";
    const conditions = ["Ready", "ContainersReady"].map((type) => ({
      type,
      status,
      lastTransitionTime: now(),
    }));
    const patch = { status: { phase, startTime: now(), conditions } };
    await send(`${this.#urlOf(pod)}/status`, "PATCH", patch, "application/strategic-merge-patch+json");
  }

  #urlOf({ metadata }: Pod): string {
    return `${this.#server}/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
  }
}

/** Returns the current time in the API's format. */
function now(): string {
  return new Date().toISOString().replace(/\.\d+Z/, "Z");
}
