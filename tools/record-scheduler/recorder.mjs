/** Runs generated test cases on a real control plane and records kube-scheduler's decision for each pod. */
import { availableParallelism, loadavg } from "node:os";
import { KINDS, keyOf, pathOf, shortened } from "./api.mjs";
import { sleep, until } from "./control-plane.mjs";

/** How long to wait for the scheduler's watches to deliver a change. */
const WATCH_DELAY_MS = 100;
/** How long to wait for the volume controller to process a claim. */
const BINDING_DELAY_MS = 250;
/** How long to wait for all victims of a preemption to be deleted. */
const EVICTION_DELAY_MS = 300;
/** How long to wait for the pods that an event requeued to be retried. */
const REQUEUE_DELAY_MS = 300;
/** The timeout for a scheduling decision. */
const DECISION_TIMEOUT_MS = 15_000;

const SELECTED_NODE = "volume.kubernetes.io/selected-node";
const PROVISIONER = "volume.kubernetes.io/storage-provisioner";
const ZONE = "topology.kubernetes.io/zone";

export class Recorder {
  #plane;
  #log;
  #read = 0;
  /** The index of the current case's first log line. */
  #start = 0;
  #terminating = new Set();

  /** `log` is the growing array of the scheduler's log lines. */
  constructor(plane, log) {
    this.#plane = plane;
    this.#log = log;
  }

  /**
   * Runs a test case and returns `{ steps }`. Each recorded step holds the objects that changed before it,
   * and the outcome of its pod or event. The case ends early if a pod's decision times out or takes more than
   * one scheduling attempt.
   */
  async run({ objects, steps }) {
    await this.#clear();
    for (const object of objects) await this.#create(object);
    const uids = new Map();
    const known = new Map();
    const recorded = [];
    for (const { pod, event, keepPending = false } of steps) {
      if (event !== undefined) {
        const changes = await this.#changes(known, uids);
        recorded.push({ ...changes, ...(await this.#applyEvent(event, uids)) });
        continue;
      }
      if (!(await this.#create(pod, "?dryRun=All"))) continue;
      // Claims for ephemeral volumes are created only once the pod exists, so a scheduling gate holds the pod
      // until then.
      const isGated = pod.spec.volumes?.some(({ ephemeral }) => ephemeral !== undefined) === true;
      if (isGated) await this.#create(gated(pod));
      const changes = await this.#changes(known, uids);
      if (isGated) await this.#openGate(pod);
      else await this.#create(pod);
      const outcome = await this.#outcomeOf(pod);
      if (outcome === undefined) break;
      const { decided, object } = outcome;
      const submitted = { kind: "Pod", ...object, status: {} };
      recorded.push({ ...changes, pod: shortened(submitted, uids), ...decided });
      // Delete an unschedulable pod, so that the scheduler does not retry it. Keep it if the step asks for
      // that, or if it has preempted other pods and is waiting on its nominated node.
      if (decided.node === undefined && decided.nominated === undefined && !keepPending)
        await this.#remove([pod]);
    }
    return { steps: recorded };
  }

  /**
   * Returns the API objects that changed since the last call. `set` holds the new or changed objects, and
   * `gone` the keys of the deleted ones.
   */
  async #changes(known, uids) {
    await pause(WATCH_DELAY_MS);
    let seen = await this.#all();
    // The volume controller binds claims asynchronously, so wait until nothing changes.
    for (
      let before = "";
      seen.some(isPendingClaim) && versionsOf(seen) !== before;
      seen = await this.#all()
    ) {
      before = versionsOf(seen);
      await pause(BINDING_DELAY_MS);
    }
    // Sort by resourceVersion, which is the order in which the scheduler observed the objects. That order
    // breaks ties between preemption victims.
    seen.sort((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion));
    for (const { kind, metadata } of seen) {
      const isTerminating = kind === "Pod" && metadata.deletionTimestamp !== undefined;
      if (isTerminating) this.#terminating.add(`${metadata.namespace}/${metadata.name}`);
    }
    const set = [];
    for (const object of seen.filter(({ spec }) => spec?.schedulingGates === undefined)) {
      const short = shortened(object, uids);
      const text = JSON.stringify(short);
      if (known.get(keyOf(object)) !== text) set.push(short);
      known.set(keyOf(object), text);
    }
    const there = new Set(seen.map(keyOf));
    const gone = [...known.keys()].filter((key) => !there.has(key));
    for (const key of gone) known.delete(key);
    return { ...(set.length > 0 ? { set } : {}), ...(gone.length > 0 ? { gone } : {}) };
  }

  async #all() {
    const lists = await Promise.all(
      KINDS.map(async ({ kind, group, plural }) => {
        const { items } = await this.#plane.call("GET", `${group}/${plural}`);
        return items.map((item) => ({ kind, ...item }));
      }),
    );
    return lists.flat().filter(({ kind, metadata }) => kind !== "Service" || metadata.name !== "kubernetes");
  }

  async #outcomeOf(pod) {
    const key = `${pod.metadata.namespace}/${pod.metadata.name}`;
    const path = pathOf(pod, pod.metadata.name);
    const hasVolumes = pod.spec.volumes !== undefined;
    const ended = await until(
      `${key} is decided`,
      async () => {
        if (hasVolumes) await this.#provision();
        const object = await this.#plane.call("GET", path);
        const condition = object.status.conditions?.find(({ type }) => type === "PodScheduled");
        const isRefused = condition?.status === "False" && condition.reason !== "SchedulingGated";
        return (object.spec.nodeName !== undefined || isRefused) && { object, condition };
      },
      DECISION_TIMEOUT_MS,
      10,
    ).catch((error) => {
      console.error(error.message);
      return undefined;
    });
    if (ended === undefined) return undefined;
    const { object, condition } = ended;
    const { nodeName } = object.spec;
    // Discard the pod if the scheduler hit an error or needed several attempts. After a failed API write, the
    // next attempt may start with some PersistentVolumeClaims already bound, and the recording does not
    // capture that state.
    const tries = this.#log
      .slice(this.#read)
      .filter((line) => line.includes(`"Attempting to schedule pod" pod="${key}"`));
    if (tries.length > 1 || condition?.reason === "SchedulerError") return undefined;
    if (nodeName !== undefined) {
      const isBound = (line) => line.includes(`"Successfully bound pod to node" pod="${key}"`);
      await until(
        `the log has ${key}`,
        () => this.#log.slice(this.#read).some(isBound),
        DECISION_TIMEOUT_MS,
        5,
      );
      const scores = this.#scoresOf(key);
      // Record the pod as it was submitted, without its node.
      delete object.spec.nodeName;
      return { object, decided: { node: nodeName, ...(scores === undefined ? {} : { scores }) } };
    }
    const { nominatedNodeName } = object.status;
    const { message } = condition;
    if (nominatedNodeName === undefined) return { object, decided: { message } };
    await pause(EVICTION_DELAY_MS);
    return {
      object,
      decided: { message, nominated: nominatedNodeName, victims: await this.#victims(nominatedNodeName) },
    };
  }

  /**
   * Creates, deletes or patches one object and returns `{ before, after, waiting }`. `before` and `after` are
   * the object's states. For each unschedulable pod, `waiting` holds the plugins that last rejected it and
   * whether each resulting cluster event requeued it. `waiting` is empty if the object to create is rejected
   * or the object to patch does not exist.
   */
  async #applyEvent(event, uids) {
    const object = event.create ?? event.remove ?? event.patch;
    const path = pathOf(object, object.metadata.name);
    const read = async () => {
      const found = await this.#plane.call("GET", path).catch(() => undefined);
      return found && shortened({ kind: object.kind, ...found }, uids);
    };
    const before = await read();
    const refusedBy = this.#rejections();
    const from = this.#log.length;
    if (event.create !== undefined && !(await this.#create(event.create))) return { waiting: {} };
    if (event.gracefully === true) await this.#plane.call("DELETE", path).catch(() => {});
    else if (event.remove !== undefined) await this.#remove([event.remove]);
    if (event.patch !== undefined) {
      if (before === undefined) return { waiting: {} };
      const whole = event.subresource === undefined ? path : `${path}/${event.subresource}`;
      await this.#plane.call("PATCH", whole, event.body, "application/merge-patch+json");
    }
    const after = await read();
    await pause(REQUEUE_DELAY_MS);
    const waiting = {};
    for (const [pod, plugins] of refusedBy) waiting[pod] = { refusedBy: plugins, events: {} };
    for (const line of this.#log.slice(from)) {
      const moved = /"Pod moved to an internal scheduling queue" pod="(.*?)" event="(.*?)"/.exec(line);
      const left = /"Event is not making pod schedulable" pod="(.*?)" event="(.*?)"/.exec(line);
      const [, pod, label] = moved ?? left ?? [];
      if (waiting[pod] === undefined || label === "ScheduleAttemptFailure") continue;
      waiting[pod].events[label] ??= moved !== null;
    }
    return { ...(before && { before }), ...(after && { after }), waiting };
  }

  /** Returns the plugins that rejected each pod that is currently unschedulable. */
  #rejections() {
    const refusedBy = new Map();
    for (const line of this.#log.slice(this.#start)) {
      const refused = /pod="(.*?)" event="ScheduleAttemptFailure".* unschedulable plugins=(\{.*\})/.exec(
        line,
      );
      if (refused !== null) refusedBy.set(refused[1], Object.keys(JSON.parse(refused[2])).sort());
      // A new scheduling attempt clears the pod's rejection. If that attempt fails too, a later log line sets
      // it again.
      const tried = /"Attempting to schedule pod" pod="(.*?)"/.exec(line);
      if (tried !== null) refusedBy.delete(tried[1]);
    }
    return refusedBy;
  }

  /**
   * Returns the preemption victims, which are the pods on the node that have started terminating since the
   * last check. Other nodes are ignored, because an earlier preemptor that lost its nomination may be
   * preempting pods there.
   */
  async #victims(nodeName) {
    const { items } = await this.#plane.call("GET", "/api/v1/pods");
    const terminating = items.filter(
      ({ metadata, spec }) => metadata.deletionTimestamp !== undefined && spec.nodeName === nodeName,
    );
    const names = terminating.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    const victims = names.filter((name) => !this.#terminating.has(name));
    for (const name of victims) this.#terminating.add(name);
    return victims.sort();
  }

  #openGate(pod) {
    const path = pathOf(pod, pod.metadata.name);
    return this.#plane.call(
      "PATCH",
      path,
      { spec: { schedulingGates: null } },
      "application/merge-patch+json",
    );
  }

  /**
   * Reads from the log the weighted score that each plugin gave each node for the pod. Returns undefined if
   * only one node was feasible, because the scheduler then skips scoring.
   */
  #scoresOf(key) {
    const scores = {};
    for (let line = this.#log[this.#read]; line !== undefined; line = this.#log[++this.#read]) {
      const found = /"Plugin scored node for pod" pod="(.*?)" plugin="(.*?)" node="(.*?)" score=(-?\d+)/.exec(
        line,
      );
      if (found === null || found[1] !== key) continue;
      const [, , plugin, node, score] = found;
      scores[node] ??= {};
      scores[node][plugin] = Number(score);
    }
    return Object.keys(scores).length === 0 ? undefined : scores;
  }

  /**
   * Acts as a CSI provisioner: creates a volume in the selected node's zone for each claim that needs one.
   */
  async #provision() {
    const { items } = await this.#plane.call("GET", "/api/v1/persistentvolumeclaims");
    for (const { metadata, spec } of items) {
      const { namespace, name, uid, annotations = {} } = metadata;
      const selected = annotations[SELECTED_NODE];
      const driver = annotations[PROVISIONER];
      if (selected === undefined || spec.volumeName !== undefined) continue;
      const node = await this.#plane.call("GET", `/api/v1/nodes/${selected}`);
      const zone = node.metadata.labels[ZONE];
      const matchExpressions = [{ key: ZONE, operator: "In", values: [zone] }];
      const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
      const { accessModes, storageClassName, resources } = spec;
      await this.#create({
        kind: "PersistentVolume",
        metadata: {
          name: `pvc-${name}`,
          annotations: { "pv.kubernetes.io/provisioned-by": driver },
        },
        spec: {
          accessModes,
          storageClassName,
          persistentVolumeReclaimPolicy: "Retain",
          capacity: resources.requests,
          csi: { driver, volumeHandle: `pvc-${name}` },
          claimRef: { kind: "PersistentVolumeClaim", namespace, name, uid },
          ...(zone === undefined ? {} : { nodeAffinity }),
        },
      });
    }
  }

  /**
   * Creates the object. Returns false if it already exists or the API server rejects it as invalid. The
   * generators can produce such objects, which are then skipped.
   */
  async #create(object, query = "") {
    const { status, isTerminating = false, ...rest } = object;
    const { name } = object.metadata;
    try {
      const made = await this.#plane.call("POST", `${pathOf(object)}${query}`, { ...rest, status });
      const hasStatusSubresource = object.kind === "Pod" || object.kind === "PodDisruptionBudget";
      if (status !== undefined && hasStatusSubresource && query === "") {
        await this.#plane.call("PUT", `${pathOf(object, name)}/status`, { ...made, status });
      }
      if (isTerminating) await this.#plane.call("DELETE", pathOf(object, name));
      return true;
    } catch (error) {
      if (error.code === 409) return false;
      if (error.code !== 422 && error.code !== 400) throw error;
      if (process.env.VERBOSE) console.error(`refused: ${JSON.stringify(rest)} ${error.message}`);
      return false;
    }
  }

  async #remove(objects) {
    for (const object of objects) {
      const path = pathOf(object, object.metadata.name);
      await this.#plane
        .call("DELETE", path, { gracePeriodSeconds: 0, propagationPolicy: "Background" })
        .catch(() => {});
    }
  }

  async #clear() {
    await until("everything is gone", async () => {
      for (const object of (await this.#all()).reverse()) await this.#remove([object]);
      return (await this.#all()).length === 0;
    });
    await pause(WATCH_DELAY_MS);
    this.#read = this.#log.length;
    this.#start = this.#read;
    this.#terminating.clear();
  }
}

/** Sleeps for `ms`, or up to twice as long if the machine's load average exceeds its number of cores. */
function pause(ms) {
  const load = loadavg()[0] / availableParallelism();
  return sleep(ms * Math.min(2, Math.max(1, load)));
}

function gated(pod) {
  return { ...pod, spec: { ...pod.spec, schedulingGates: [{ name: "recorder" }] } };
}

function isPendingClaim({ kind, status }) {
  return kind === "PersistentVolumeClaim" && status.phase === "Pending";
}

function versionsOf(objects) {
  return objects.map(({ metadata }) => metadata.resourceVersion).join();
}
