/** Decides for each pool whether its machines are owned or rented, and on which terms. */
import { type CalendarMonth, hasYear, monthReadings } from "../../base/units/calendar.ts";
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import { machineType } from "../../kube/machines/catalogue.ts";
import { capacityTypeOf } from "../../kube/machines/prices.ts";
import { providerOfNode } from "../../kube/providers/detect.ts";
import { productOfLabels } from "../../kube/providers/products.ts";
import { termMonthsIn } from "../../kube/read/price-columns.ts";
import { lifetimeMonthsOf, periodMonths, statedOwnership } from "../../scenario/procurement.ts";
import { fractionOf } from "../../scenario/scalars.ts";
import { PROCUREMENT_DEFAULTS } from "../../scenario/schema/procurement.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { NodePoolInput } from "../../scenario/schema/topology.ts";
import { type PlanPool, poolsOf } from "../pools.ts";
import type { PlanSetup } from "../setup.ts";
import { type CommittedPrices, committedPrices } from "./committed-prices.ts";
import type { Projection } from "./projection.ts";

export type Procurement = Owned | Rented;

interface Ownership {
  readonly ownership: "owned" | "rented";
  /** What decided the ownership. */
  readonly basis: "file" | "cloud" | "autoscaler" | "default";
}

export interface Owned extends Ownership {
  readonly ownership: "owned";
  readonly leadMonths: number | undefined;
  readonly purchasePrice: number | undefined;
  readonly lifetimeMonths: number;
  /** How many of today's machines run for the last time in which month of the plan. */
  readonly endOfLife: readonly { readonly month: number; readonly nodes: number }[];
}

export interface Rented extends Ownership {
  readonly ownership: "rented";
  readonly leadMonths: number | undefined;
  /** `discount` is a fraction of the pool's price. `site` is set if a commitment covers only the pool's own. */
  readonly commitment:
    | { readonly discount: number; readonly termMonths: number; readonly site?: string }
    | undefined;
  /** The limits that the pool sets for the node autoscaler, if there is one. */
  readonly autoscalerMin: number | undefined;
  readonly autoscalerMax: number | undefined;
}

/** A pool of a plan by month. */
export interface SupplyPool extends PlanPool {
  readonly now: number;
  readonly procurement: Procurement;
}

/** Throws {@link BadInput} with all errors. */
export function supplyPools(
  { opened, pools, task, currency }: PlanSetup,
  projection: Projection,
  warn: Warn,
): SupplyPool[] {
  const { scenario } = opened.parsed;
  const { spec } = scenario;
  const general = spec.topology?.procurement;
  const inputs = new Map(poolsOf(scenario).map(({ name, pool }) => [name, pool]));
  const decided = pools.map((pool) => ({ pool, ...ownershipOf(pool, inputs.get(pool.name), spec) }));
  const isAnyOwned = decided.some(({ pool, ownership }) => ownership === "owned" && !pool.isControlPlane);
  const errors: string[] = [];
  const committed = committedPrices({ opened, currency }, warn);
  const supply = decided.map(({ pool, ownership, basis }): SupplyPool => {
    const input = inputs.get(pool.name);
    const own = input?.procurement;
    const now = task.now[pool.name] ?? 0;
    const fail = (field: string, text: string) =>
      errors.push(`${opened.file}: pool ${pool.name}: procurement.${field}: ${text}`);
    // Beside owned machines, a general lead time is about their delivery, and not about starting a cloud machine.
    const isGeneral = ownership === "owned" || !isAnyOwned;
    const period = own?.leadTime ?? (isGeneral ? general?.leadTime : undefined);
    const ofFile = period === undefined ? undefined : periodMonths(period);
    const leadMonths = (isGeneral ? projection.leadMonths : undefined) ?? ofFile;
    const isScaled = spec.autoscaling?.nodes !== undefined;
    const procurement: Procurement =
      ownership === "owned"
        ? {
            ownership,
            basis,
            leadMonths,
            purchasePrice: own?.purchasePrice,
            lifetimeMonths: lifetimeMonthsOf(own, general),
            endOfLife: endOfLifeOf(input, projection.start, (text) => fail("endOfLife", text)),
          }
        : {
            ownership,
            basis,
            leadMonths,
            commitment: commitmentOf(pool, input, spec, committed, fail),
            // The machine types of `--types` may replace the pool.
            autoscalerMin: isScaled && opened.options.types === undefined ? input?.min : undefined,
            autoscalerMax: isScaled ? input?.max : undefined,
          };
    return { ...pool, now, procurement };
  });
  for (const [name, input] of inputs)
    if (input.procurement?.endOfLife !== undefined && !pools.some((pool) => pool.name === name))
      errors.push(
        `${opened.file}: pool ${name}: procurement.endOfLife: expected a pool that the plan sizes; add it to spec.plan.pools, and do not use --pool`,
      );
  if (errors.length > 0) throw new BadInput(errors);
  if (
    general?.commitment !== undefined &&
    supply.every(({ procurement }) => procurement.ownership === "owned")
  )
    warn(
      `${opened.file}: warning: spec.topology.procurement.commitment has no effect, because no pool is rented`,
    );
  return supply;
}

function ownershipOf(
  { type = "" }: PlanPool,
  input: NodePoolInput | undefined,
  spec: ScenarioSpec,
): Ownership {
  const general = spec.topology?.procurement;
  const stated = statedOwnership(input?.procurement) ?? general?.ownership;
  if (stated !== undefined) return { ownership: stated, basis: "file" };
  const labels = input?.labels ?? {};
  const isCloud =
    machineType(type) !== undefined ||
    providerOfNode(labels, spec.provider ?? "self-managed") !== "self-managed" ||
    // A self-managed node of a managed service, such as an EKS Hybrid Node, is the user's own machine.
    (productOfLabels(labels)?.isManaged === true && providerOfNode(labels, "eks") !== "self-managed");
  if (isCloud) return { ownership: "rented", basis: "cloud" };
  const { nodes } = spec.autoscaling ?? {};
  if (nodes !== undefined && (nodes.by === "karpenter" || (input?.min ?? input?.max) !== undefined))
    return { ownership: "rented", basis: "autoscaler" };
  const isOnlyRented = general?.commitment !== undefined && general.lifetime === undefined;
  return isOnlyRented ? { ownership: "rented", basis: "file" } : { ownership: "owned", basis: "default" };
}

function endOfLifeOf(
  input: NodePoolInput | undefined,
  start: CalendarMonth | undefined,
  fail: (text: string) => void,
): Owned["endOfLife"] {
  const given = input?.procurement?.endOfLife;
  if (input === undefined || given === undefined) return [];
  if (start === undefined || !hasYear(start)) {
    fail("expected --start or a forecast with years too, so that the plan's months have dates");
    return [];
  }
  const ends = Object.entries(typeof given === "string" ? { [given]: input.count } : given);
  const total = ends.reduce((sum, [, nodes]) => sum + nodes, 0);
  if (total > input.count) fail(`expected at most the pool's ${input.count} machines, got ${total}`);
  return ends.map(([text, nodes]) => ({ month: (monthReadings(text)[0] ?? 0) - start + 1, nodes }));
}

function commitmentOf(
  pool: PlanPool,
  input: NodePoolInput | undefined,
  { topology }: ScenarioSpec,
  committed: CommittedPrices,
  fail: (field: string, text: string) => void,
): Rented["commitment"] {
  const own = input?.procurement?.commitment;
  const general = topology?.procurement?.commitment;
  const isSpot = capacityTypeOf(input?.labels ?? {}) === "spot";
  const { discount, column } = own ?? (isSpot ? undefined : general) ?? {};
  const named = termMonthsIn(column ?? "");
  const term = own?.term ?? (own && named ? undefined : general?.term);
  const termMonths =
    term === undefined ? (named ?? periodMonths(PROCUREMENT_DEFAULTS.term)) : periodMonths(term);
  if (named !== undefined && named !== termMonths)
    fail("commitment.term", `expected the ${named} months of the column "${column}", got ${term}`);
  const isRegional = (own?.scope ?? general?.scope ?? PROCUREMENT_DEFAULTS.scope) === "regional";
  const site = topology?.sites?.find(({ centres }) =>
    centres.some(({ name }) => pool.name.startsWith(`${name}/`)),
  );
  const terms = { termMonths, ...(isRegional && site && { site: site.name }) };
  if (discount !== undefined) return { discount: fractionOf(discount), ...terms };
  const price = column === undefined ? own?.price : committed(pool, column);
  if (price === undefined) return undefined;
  const field = `commitment.${column === undefined ? "price" : "column"}`;
  if (pool.priced !== "hourly") fail(field, "expected an hourly price for the pool too");
  else if (price >= pool.price) fail(field, `expected less than the price of ${pool.price}, got ${price}`);
  else if (column !== undefined && price < pool.price * COMMITTED_FRACTION_MIN)
    fail(
      field,
      `expected a header with the prices' period, because ${price} an hour is too far below ${pool.price}`,
    );
  return { discount: 1 - price / pool.price, ...terms };
}

/** Providers take up to about three quarters off. A far lower price was read for the wrong period. */
const COMMITTED_FRACTION_MIN = 0.1;
