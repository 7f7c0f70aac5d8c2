/**
 * Chooses devices for a pod's claims on one node, as the structured allocator of
 * k8s.io/dynamic-resource-allocation does. It is a depth-first search over the claims, their requests, the
 * alternatives of each request and the devices, and the first complete solution wins.
 *
 * Kubernetes tries every order of the same devices. This search tries each set once, in the order of the
 * candidates, which finds the same first solution in far fewer steps.
 */
import {
  type AllocatedDevice,
  CLAIM_DEVICES_MAX,
  type DeviceAlternative,
  type DeviceClaimSpec,
  type DeviceConstraint,
  type NodeSelection,
} from "../../kube/api/devices.ts";
import {
  type Candidates,
  candidatesFor,
  type DeviceCandidate,
  defectOf,
  type Inventory,
} from "./candidates.ts";
import { addCharges, type Charge, canCharge } from "./charges.ts";

export interface Allocation extends NodeSelection {
  readonly devices: readonly (AllocatedDevice & { readonly charges: readonly Charge[] })[];
}

export type AllocationOutcome =
  /** There is one allocation for each claim. */
  | { readonly kind: "allocated"; readonly allocations: readonly Allocation[] }
  | { readonly kind: "unavailable" | "invalidPools" | "timedOut" }
  /** `claim` is an index, and `text` follows that claim's name in kube-scheduler's message. */
  | { readonly kind: "error"; readonly claim: number; readonly text: string };

export interface AllocatorOptions {
  /**
   * Reproduces a bug that was fixed in v1.36. After the first device of a later alternative with the mode All,
   * the search continues as if it were filling the first alternative.
   */
  readonly hasAllModeBug: boolean;
}

/** Stands in for `filterTimeout`, because results must not depend on the speed of the machine. */
const STEPS_MAX = 200_000;

export function allocate(
  claims: readonly DeviceClaimSpec[],
  inventory: Inventory,
  options: AllocatorOptions,
): AllocationOutcome {
  return new Search(claims, inventory, options).run();
}

interface Choice extends DeviceCandidate {
  readonly request: DeviceAlternative;
}

/** One request of one claim, with the devices that the search has chosen for the claim so far. */
interface Slot {
  readonly claim: number;
  readonly alternatives: readonly DeviceAlternative[];
  readonly constraints: readonly DeviceConstraint[];
  readonly chosen: Choice[];
}

/** Each step of the search returns true if the search is over, with a solution or with `#stopped`. */
class Search {
  readonly #inventory: Inventory;
  readonly #options: AllocatorOptions;
  readonly #slots: readonly Slot[];
  readonly #chosen: readonly Choice[][];
  readonly #candidates = new Map<DeviceAlternative, Candidates>();
  readonly #charged = new Map<string, bigint>();
  #steps = 0;
  #stopped: AllocationOutcome | undefined;

  constructor(claims: readonly DeviceClaimSpec[], inventory: Inventory, options: AllocatorOptions) {
    this.#inventory = inventory;
    this.#options = options;
    this.#chosen = claims.map(() => []);
    this.#slots = claims.flatMap(({ requests, constraints }, claim) =>
      requests.map(({ alternatives }) => ({
        claim,
        alternatives,
        constraints,
        chosen: this.#chosen[claim] ?? [],
      })),
    );
  }

  run(): AllocationOutcome {
    const isOver = this.#chosen.some((_, claim) => this.#isInvalid(claim)) || this.#fillSlot(0);
    if (isOver) return this.#stopped ?? { kind: "allocated", allocations: this.#chosen.map(allocationOf) };
    const inventory = this.#inventory;
    const hasSkippedInvalid =
      inventory.skipsBrokenPools && inventory.pools.some((pool) => defectOf(pool, inventory) === "invalid");
    return { kind: hasSkippedInvalid ? "invalidPools" : "unavailable" };
  }

  /** Checks the requests for all devices, and the size of the claim, before the search starts. */
  #isInvalid(claim: number): boolean {
    let fewest = 0;
    for (const { alternatives } of this.#slots.filter((slot) => slot.claim === claim)) {
      for (const request of alternatives) {
        const error = request.count === "All" ? this.#candidatesOf(request).error : undefined;
        if (error !== undefined) return this.#fail(claim, error);
      }
      fewest += Math.min(...alternatives.map((request) => this.#countOf(request)));
    }
    const text = `: number of requested devices ${fewest} exceeds the claim limit of ${CLAIM_DEVICES_MAX}`;
    return fewest > CLAIM_DEVICES_MAX && this.#fail(claim, text);
  }

  #fillSlot(index: number): boolean {
    const slot = this.#slots[index];
    if (slot === undefined) return true;
    return slot.alternatives.some(
      (request) => this.#countOf(request) > 0 && this.#fill(index, request, 0, 0),
    );
  }

  /** Adds devices to a request that has `have` of them, trying its candidates from position `from` on. */
  #fill(index: number, request: DeviceAlternative, have: number, from: number): boolean {
    const slot = this.#slots[index] as Slot;
    const missing = this.#countOf(request) - have;
    if (missing <= 0) return this.#countOf(request) > 0 && this.#fillSlot(index + 1);
    if (slot.chosen.length + missing > CLAIM_DEVICES_MAX) return false;
    if (++this.#steps > STEPS_MAX) {
      this.#stopped = { kind: "timedOut" };
      return true;
    }
    if (request.count === "All") return this.#fillAll(index, request, have);
    const { list, error } = this.#candidatesOf(request);
    const end = error === undefined ? list.length - missing + 1 : list.length;
    for (let at = from; at < end; at++) {
      const choice = { ...(list[at] as DeviceCandidate), request };
      if (!this.#isFree(choice, slot) || !keepsConstraints(choice, slot)) continue;
      if (this.#tryWith(choice, slot, () => this.#fill(index, request, have + 1, at + 1))) return true;
    }
    return error !== undefined && this.#fail(slot.claim, error);
  }

  #fillAll(index: number, request: DeviceAlternative, have: number): boolean {
    const slot = this.#slots[index] as Slot;
    const choice = { ...(this.#candidatesOf(request).list[have] as DeviceCandidate), request };
    if (!choice.isAvailable || !this.#isFree(choice, slot)) return false;
    if (!keepsConstraints(choice, slot)) {
      const text = `, request ${request.name.split("/")[0]}: cannot add device ${choice.device.id} because a claim constraint would not be satisfied`;
      return this.#fail(slot.claim, text);
    }
    const next = this.#options.hasAllModeBug ? (slot.alternatives[0] ?? request) : request;
    return this.#tryWith(choice, slot, () => this.#fill(index, next, have + 1, 0));
  }

  #tryWith(choice: Choice, { chosen }: Slot, proceed: () => boolean): boolean {
    chosen.push(choice);
    addCharges(this.#charged, choice.charges, 1n);
    if (proceed()) return true;
    addCharges(this.#charged, choice.charges, -1n);
    chosen.pop();
    return false;
  }

  /** With admin access, a device is unavailable only if the same claim already has it. */
  #isFree({ device, charges, request }: Choice, { chosen }: Slot): boolean {
    if (request.adminAccess === true) return chosen.every((other) => other.device !== device);
    return canCharge(charges, this.#inventory.used, this.#charged);
  }

  #countOf(request: DeviceAlternative): number {
    return request.count === "All" ? this.#candidatesOf(request).list.length : request.count;
  }

  #candidatesOf(request: DeviceAlternative): Candidates {
    return this.#candidates.getOrInsertComputed(request, () => candidatesFor(request, this.#inventory));
  }

  #fail(claim: number, text: string): true {
    this.#stopped = { kind: "error", claim, text };
    return true;
  }
}

function keepsConstraints(choice: Choice, { constraints, chosen }: Slot): boolean {
  return constraints.every(({ type, attribute, requests }) => {
    const applies = ({ request: { name } }: Choice): boolean =>
      requests.length === 0 || requests.some((listed) => name === listed || name.startsWith(`${listed}/`));
    if (!applies(choice)) return true;
    const own = choice.device.spec.attributes[attribute];
    if (own === undefined) return false;
    return chosen.filter(applies).every(({ device }) => {
      const other = device.spec.attributes[attribute];
      return (other?.type === own.type && other.text === own.text) === (type === "matchAttribute");
    });
  });
}

function allocationOf(chosen: readonly Choice[]): Allocation {
  const devices = chosen.map(({ request, device: { spec, pool }, charges }) => ({
    request: request.name,
    driver: pool.driver,
    pool: pool.name,
    device: spec.name,
    ...(request.adminAccess && { adminAccess: request.adminAccess }),
    charges: request.adminAccess ? [] : charges,
  }));
  return { devices, ...commonSelection(chosen.map(({ device }) => device.selection)) };
}

/** Returns the nodes that can use all the devices (createNodeSelector). A slice's selector has only one term. */
function commonSelection(selections: readonly NodeSelection[]): NodeSelection {
  const nodeName = selections.find((selection) => selection.nodeName !== undefined)?.nodeName;
  if (nodeName !== undefined) return { nodeName };
  const terms = selections.flatMap(({ nodeSelector = [] }) => nodeSelector);
  if (terms.length === 0) return {};
  const merged = (key: "matchExpressions" | "matchFields") => [
    ...new Map(terms.flatMap((term) => term[key]).map((one) => [JSON.stringify(one), one])).values(),
  ];
  return {
    nodeSelector: [{ matchExpressions: merged("matchExpressions"), matchFields: merged("matchFields") }],
  };
}
