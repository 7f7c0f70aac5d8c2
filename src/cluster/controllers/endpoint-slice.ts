/**
 * The EndpointSlice controller (pkg/controller/endpointslice), which publishes the pods behind each Service.
 */
import { SECOND } from "../../base/units/time.ts";
import type { ClusterCore, Controller } from "../core.ts";
import type { ServiceRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { endpointDetails, hasOutdatedHints } from "./endpoint-details.ts";
import { EndpointIndex } from "./endpoint-index.ts";
import type { WorkQueues } from "./work-queue.ts";

/** The initial back-off after a failed sync (endpointslice.defaultSyncBackOff). */
const SYNC_BACKOFF_US = SECOND;

export class EndpointSliceController implements Controller {
  readonly name = "endpointslice-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #index: EndpointIndex;
  /** The fingerprint of the endpoints last written for each Service. */
  readonly #written = new Map<number, string>();
  /** Services whose sync was deferred. Their next sync is not deferred again. */
  readonly #deferred = new Set<number>();
  /** The Services whose zone hints depend on the nodes. */
  #hinted: readonly ServiceRecord[] = [];
  #isRunning = false;

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#index = new EndpointIndex(core.store);
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) => this.#sync(id, done), {
      backoffBaseUs: SYNC_BACKOFF_US,
    });
    core.roles?.onLabelled((service) => {
      if (this.#isRunning) this.#loop.queue.add(service);
    });
  }

  start(centre: number): void {
    this.#isRunning = true;
    this.#hinted = this.#core.store.services.filter(({ routing }) => routing?.autoHints);
    this.#written.clear();
    this.#deferred.clear();
    this.#loop.start(centre, this.#core.store.services.length);
  }

  stop(): void {
    this.#isRunning = false;
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "podRemoved":
      case "podStatus":
      case "podDeleting":
        for (const service of change.pod.services) this.#loop.queue.add(service);
        return;
      case "nodeAdded":
      case "nodeRemoved":
      case "nodeReady":
        for (const service of this.#hinted)
          if (hasOutdatedHints(this.#core, service)) this.#loop.queue.add(service.id);
        return;
      default:
        return;
    }
  }

  #sync(id: number, done: (ok: boolean) => void): void {
    const service = this.#core.store.service(id);
    if (service.matches === undefined) {
      done(true);
      return;
    }
    const allReady = this.#index.ready(id);
    const ready = this.#core.roles?.selected(id, allReady) ?? allReady;
    const conditions = this.#index.fingerprint(id);
    const details = endpointDetails(this.#core, service, ready, () => {
      const terminating = this.#index.terminating(id);
      return this.#core.roles?.selected(id, terminating) ?? terminating;
    });
    const readyChanged =
      !sameNumbers(ready, service.endpoints) ||
      !sameNumbers(details?.terminating, service.details?.terminating) ||
      !sameNumbers(details?.hints, service.details?.hints);
    if (!readyChanged && this.#written.get(id) === conditions) {
      this.#deferred.delete(id);
      done(true);
      return;
    }
    if (this.#maybeDefer(id)) {
      done(true);
      return;
    }
    const onResponse = (ok: boolean): void => {
      if (ok) this.#written.set(id, conditions);
      done(ok);
    };
    // If the endpoints and their details are unchanged, the real controller still writes the EndpointSlice. Nothing
    // in the model reads the other conditions, so a no-op request is sent in its place.
    if (readyChanged) {
      this.#loop.client.submit(
        { type: "endpoints", service: id, pods: ready.slice(), ...(details && { details }) },
        (outcome) => onResponse(outcome === "ok"),
      );
    } else this.#loop.client.submitNoop((outcome) => onResponse(outcome === "ok"));
  }

  /**
   * Randomly defers a sync, and returns whether it did. The real controller defers a sync when it finds that
   * its cache of EndpointSlices is stale. On a real cluster, one sync in ten was deferred by 1 s.
   */
  #maybeDefer(id: number): boolean {
    if (this.#deferred.delete(id)) return false;
    const { endpointRetryFraction, endpointRetryUs } = this.#core.model.controlPlane.controllerManager;
    if (endpointRetryFraction === 0 || this.#core.noise.uniform("endpoint-retry") >= endpointRetryFraction)
      return false;
    this.#deferred.add(id);
    this.#loop.queue.addAfter(id, endpointRetryUs);
    return true;
  }
}

function sameNumbers(a: readonly number[] = [], b: readonly number[] = []): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
