/** Applies injected failures to what belongs to no cluster: the power of centres, the links, the provider and the entry points. */
import { present } from "../../base/assert.ts";
import type { DataDamage, FaultInjector, ProviderFault } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Topology } from "../../topology/topology.ts";
import type { Applications } from "../applications/applications.ts";
import type { EntryPointChain } from "../entry-points/entry-point-chain.ts";
import { centresOf } from "../failures/failure-targets.ts";
import { FaultCounts } from "../failures/fault-counts.ts";
import { LinkFaults } from "../failures/link-faults.ts";
import type { ProviderApi } from "../failures/provider-api.ts";
import type { Model } from "../model/model.ts";
import type { NetworkState } from "../network/network.ts";

export function isShared({ kind }: FailureTarget): boolean {
  return kind === "centre" || kind === "site" || kind === "link" || kind === "entryPoint" || kind === "store";
}

const leftToClusters = (): void => undefined;

export class SharedFaults extends LinkFaults implements FaultInjector {
  readonly #topology: Topology;
  readonly #network: NetworkState;
  readonly #entryPoints: EntryPointChain | undefined;
  readonly #provider: ProviderApi;
  readonly #stores: Applications | undefined;
  readonly #killed = new FaultCounts();

  constructor(
    model: Model,
    network: NetworkState,
    provider: ProviderApi,
    entryPoints: EntryPointChain | undefined,
    stores: Applications | undefined,
  ) {
    super(model, network);
    this.#topology = model.topology;
    this.#network = network;
    this.#provider = provider;
    this.#entryPoints = entryPoints;
    this.#stores = stores;
  }

  powerOff(target: FailureTarget): void {
    for (const centre of centresOf(this.#topology, target)) this.#network.powerOffCentre(centre);
  }

  powerOn(target: FailureTarget): void {
    for (const centre of centresOf(this.#topology, target)) this.#network.powerOnCentre(centre);
  }

  kill(target: FailureTarget): void {
    if (target.kind === "store") this.#stores?.placed.setFailed(target, true);
    if (target.kind === "entryPoint" && this.#killed.add(target.kind, target.host))
      this.#entryPoints?.crash(target.host);
  }

  terminate(target: FailureTarget): void {
    if (target.kind === "entryPoint") this.#entryPoints?.terminate(target.host);
    this.kill(target);
  }

  restart(target: FailureTarget): void {
    if (target.kind === "store") this.#stores?.placed.setFailed(target, false);
    if (target.kind === "entryPoint" && this.#killed.remove(target.kind, target.host))
      this.#entryPoints?.restart(target.host);
  }

  failProvider(target: FailureTarget, fault: ProviderFault): void {
    this.#provider.fail(target, fault);
  }

  restoreProvider(target: FailureTarget, fault: ProviderFault): void {
    this.#provider.restore(target, fault);
  }

  damageData(target: FailureTarget, damage: DataDamage): void {
    present(this.#stores, "a store that is damaged exists").damage(target, damage);
  }

  readonly shutDown = leftToClusters;
  readonly startUp = leftToClusters;
  readonly drain = leftToClusters;
  readonly uncordon = leftToClusters;
  readonly terminateInstances = leftToClusters;
  readonly replaceInstances = leftToClusters;
  readonly pause = leftToClusters;
  readonly resume = leftToClusters;
  readonly expireCertificate = leftToClusters;
  readonly renewCertificate = leftToClusters;
  readonly blockApi = leftToClusters;
  readonly unblockApi = leftToClusters;
  readonly reportReady = leftToClusters;
  readonly skewClocks = leftToClusters;
  readonly correctClocks = leftToClusters;
}
