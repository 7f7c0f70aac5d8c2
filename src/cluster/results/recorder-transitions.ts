/**
 * Hashes the state transitions of a run, in order, into its digest. On request it also keeps them as the rows
 * of events.csv.
 */

import { assert, present } from "../../base/assert.ts";
import type { EventKind } from "../../base/metrics/event-kinds.ts";
import type { EventRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { RunDigest } from "../../engine/digest.ts";
import { TAINT_UNSCHEDULABLE } from "../../kube/api/well-known.ts";
import type { Model } from "../model/model.ts";
import { locationName } from "../network/rules/locations.ts";
import type { LeaderOf, PodTransition } from "../observer.ts";
import type { NodeReady, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/**
 * The digest encodes a transition by its index here. Only append to this list, because reordering it would
 * change all digests.
 */
const TRANSITIONS = [
  "created",
  "bound",
  "ready",
  "notReady",
  "deleting",
  "removed",
  "succeeded",
  "failed",
  "started",
  "stopped",
  "node",
  "taintAdded",
  "taintRemoved",
  "leader",
  "endpoints",
  "proxies",
  "failureBegin",
  "failureEnd",
  "process",
  "unschedulable",
  "share",
  "actor",
  "nodeRemoved",
  "door",
  "voters",
  "primary",
  "route",
] as const;

type Transition = (typeof TRANSITIONS)[number];

const CODE = Object.fromEntries(TRANSITIONS.map((name, code) => [name, code])) as Record<Transition, number>;

/**
 * The digest encodes a service and a centre as service × CENTRES_END + centre, which limits the number of
 * centres.
 */
const CENTRES_END = 1_000;

export class TransitionLog {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #digest = new RunDigest();
  /** undefined if the event log is not kept. */
  #events: EventRow[] | undefined;

  constructor(model: Model, store: ClusterStore, keepEvents: boolean) {
    assert(model.topology.centres.length < CENTRES_END, "there are fewer than 1,000 centres");
    this.#model = model;
    this.#store = store;
    this.#events = keepEvents ? [] : undefined;
  }

  takeOver(warm: TransitionLog): void {
    this.#digest.takeOver(warm.#digest);
    this.#events &&= [...present(warm.#events, "the warm-up has kept its events")];
  }

  pod(transition: PodTransition, pod: PodRecord, now: Micros): void {
    this.#mix(now, transition, pod.id, pod.node);
    this.#events?.push(
      eventRow(
        now,
        `Pod/${transition}`,
        podName(pod),
        this.#nodeName(pod.node),
        pod.disruptionReason === "PreemptionByScheduler" ? "preempted" : undefined,
      ),
    );
  }

  unschedulable(pod: PodRecord, message: string, now: Micros): void {
    this.#mix(now, "unschedulable", pod.id, message.length);
    this.#events?.push(eventRow(now, "Pod/unschedulable", podName(pod), message));
  }

  nodeReady(node: number, ready: NodeReady, now: Micros): void {
    this.#mix(now, "node", node, ready === "True" ? 0 : ready === "False" ? 1 : 2);
    this.#events?.push(
      eventRow(now, "Node/Ready", this.#nodeName(node), ready, ready === "True" ? "ready" : "notReady"),
    );
  }

  nodeRemoved(node: number, now: Micros): void {
    this.#mix(now, "nodeRemoved", node, 0);
    this.#events?.push(eventRow(now, "Node/removed", this.#nodeName(node), ""));
  }

  taint(action: "added" | "removed", node: number, key: string, effect: string, now: Micros): void {
    this.#digest.addText(key);
    this.#mix(now, action === "added" ? "taintAdded" : "taintRemoved", node, effect.length);
    this.#events?.push(
      eventRow(
        now,
        `Node/taint ${action}`,
        this.#nodeName(node),
        `${key}:${effect}`,
        taintChange(action, key, effect),
      ),
    );
  }

  endpoints(service: number, pods: readonly number[], now: Micros): void {
    this.#mix(now, "endpoints", service, pods.length);
    this.#events?.push(eventRow(now, "Endpoints", this.#serviceName(service), `${pods.length} ready`));
  }

  proxies(service: number, centre: number, pods: readonly number[], now: Micros): void {
    this.#mix(now, "proxies", service * CENTRES_END + centre, pods.length);
    const { centres } = this.#model.topology;
    this.#events?.push(
      eventRow(
        now,
        "Proxies",
        `${this.#serviceName(service)} in ${centres[centre]?.name}`,
        `${pods.length} endpoints`,
      ),
    );
  }

  entryPoint(name: string, description: string, now: Micros, checkedUs?: Micros): void {
    this.#digest.addText(description);
    this.#mix(now, "door", 0, 0);
    this.#events?.push({ ...eventRow(now, "Door", name, description), ...(checkedUs && { checkedUs }) });
  }

  route(link: string, description: string, now: Micros): void {
    this.#digest.addText(`${link} ${description}`);
    this.#mix(now, "route", 0, 0);
    this.#events?.push(eventRow(now, "Route", link, description));
  }

  successRate(service: number, successRate: number, now: Micros): void {
    // The last bits of a steady queue keep changing, so they depend on how many load steps were fast-forwarded.
    this.#mix(now, "share", service, this.#model.load ? Math.fround(successRate) : successRate);
    this.#events?.push(eventRow(now, "Availability", this.#serviceName(service), successRate.toFixed(4)));
  }

  leader(of: LeaderOf, holder: number, term: number, now: Micros): void {
    this.#digest.addText(of);
    this.#mix(now, "leader", holder, term);
    this.#events?.push(
      eventRow(now, "Leader", of, holder < 0 ? "none" : `${this.#holderName(of, holder)} (${term})`),
    );
  }

  voters(members: readonly number[], now: Micros): void {
    this.#mix(now, "voters", members.length, members[0] ?? -1);
    this.#events?.push(
      eventRow(now, "Members", "etcd", members.map((id) => this.#holderName("etcd", id)).join(" ")),
    );
  }

  process(name: string, action: "exit" | "start", now: Micros): void {
    this.#digest.addText(name);
    this.#mix(now, "process", action === "exit" ? 0 : 1, 0);
    this.#events?.push(eventRow(now, "Process", name, action));
  }

  failure(action: "begin" | "end", failure: number, occurrence: number, now: Micros): void {
    this.#mix(now, action === "begin" ? "failureBegin" : "failureEnd", failure, occurrence);
    const name = this.#model.failures[failure]?.name ?? "";
    this.#events?.push(eventRow(now, `Failure/${action}`, name, `occurrence ${occurrence + 1}`));
  }

  primary(application: string, pod: PodRecord | undefined, now: Micros): void {
    this.#digest.addText(application);
    this.#mix(now, "primary", pod?.id ?? -1, 0);
    const detail = pod === undefined ? "none" : `${pod.namespace}/${pod.name}`;
    const cluster = this.#model.clusters?.[pod?.cluster ?? -1]?.name;
    this.#events?.push({
      ...eventRow(now, "Primary", application, detail, pod && "elected"),
      ...(cluster && { cluster }),
    });
  }

  actor(name: string, step: string, now: Micros): void {
    this.#digest.addText(name);
    this.#mix(now, "actor", 0, 0);
    this.actorRemark(name, step, now);
  }

  actorRemark(name: string, text: string, now: Micros): void {
    this.#events?.push(eventRow(now, "Actor", name, text));
  }

  /** Returns the digest (16 hex digits) and the event log so far. The log is empty if it is not kept. */
  tables(): { readonly digest: string; readonly events: readonly EventRow[] } {
    return { digest: this.#digest.hex(), events: this.#events ?? [] };
  }

  #mix(now: Micros, transition: Transition, subject: number, detail: number): void {
    this.#digest.add(now);
    this.#digest.add(CODE[transition]);
    this.#digest.add(subject);
    this.#digest.add(detail);
  }

  #nodeName(node: number): string {
    return this.#model.topology.nodes[node]?.name ?? "";
  }

  #serviceName(id: number): string {
    const { namespace, name } = this.#store.service(id);
    return `${namespace}/${name}`;
  }

  #holderName(of: LeaderOf, holder: number): string {
    if (of !== "etcd") return locationName(this.#model, holder);
    return this.#model.controlPlane.etcd.members[holder]?.name ?? String(holder);
  }
}

function eventRow(
  atUs: Micros,
  kind: EventKind,
  subject: string,
  detail: string,
  change?: EventRow["change"],
): EventRow {
  return { atUs, kind, subject, detail, ...(change && { change }) };
}

function taintChange(action: "added" | "removed", key: string, effect: string): EventRow["change"] {
  if (key === TAINT_UNSCHEDULABLE) return action === "added" ? "cordoned" : "uncordoned";
  return action === "added" && effect === "NoExecute" ? "tainted" : undefined;
}

function podName({ namespace, name }: PodRecord): string {
  return `${namespace}/${name}`;
}
