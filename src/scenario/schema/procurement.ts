/** The schema of `procurement`: how machines are bought or rented. Only a plan by month uses more than their price. */
import { z } from "zod";
import { monthsIn, PERIOD_EXPECTED } from "../../base/units/calendar.ts";
import { oneOf, optional } from "../fields.ts";
import { fraction, positiveNumber, wholeNumber } from "../scalars.ts";

export const PROCUREMENT_DEFAULTS = { lifetime: "5y", term: "1y", scope: "global" } as const;

const period = z
  .string({ error: PERIOD_EXPECTED })
  .refine((text) => monthsIn(text) !== undefined, { error: PERIOD_EXPECTED, abort: true })
  .meta({ title: "period" });
const positivePeriod = period
  .refine((text) => monthsIn(text) !== 0, { error: "expected a period above 0" })
  .meta({ title: "period" });

const MONTH_EXPECTED = "expected a month such as 2028-03";
const month = z
  .string({ error: MONTH_EXPECTED })
  .regex(/^(19|20)\d\d-(0[1-9]|1[0-2])$/, { error: MONTH_EXPECTED })
  .meta({ title: "month" });

const amount = z.number({ error: "expected a number of at least 0, without a currency" }).min(0);

const discount = optional(fraction, "The part of the price that a commitment saves, such as `35%`.");
const column = optional(
  z.string().min(1),
  "The column of the price file that has each machine type's committed price, such as `Linux Reserved cost`, with any upfront payment spread over the term. A term in its name, such as `3yr`, is the default of `term`.",
);
const term = optional(positivePeriod, "How long a commitment lasts.", PROCUREMENT_DEFAULTS.term);
const scope = optional(
  oneOf(["global", "regional"]),
  "Whether one commitment covers equal pools in all sites, as a Compute Savings Plan does, or each site (region) needs its own, as with an EC2 Instance Savings Plan.",
  PROCUREMENT_DEFAULTS.scope,
);
const COMMITMENT =
  "The offer for rented machines that are paid for a whole term, used or not, such as a Reserved Instance or a Savings Plan. A plan by month then says how many to commit to.";

const common = {
  ownership: optional(
    oneOf(["owned", "rented"]),
    "Owned machines stay until their end of life, and rented ones follow the load. By default, a pool is rented if it has a cloud provider or machine type, or if a node autoscaler scales it.",
  ),
  leadTime: optional(
    period,
    "The time from an order to the machine's first day of service, such as `45d`, `6w` or `3mo`. It is rounded up to months of 30 days.",
  ),
  lifetime: optional(
    positivePeriod,
    "How long a purchased machine is kept, such as `5y` or `48mo`. Its purchase price is spread over this time.",
    PROCUREMENT_DEFAULTS.lifetime,
  ),
};

export const generalProcurement = z.strictObject({
  ...common,
  commitment: optional(
    z
      .strictObject({ discount, column, term, scope })
      .refine((one) => hasOne(one.discount, one.column), { error: "expected one of discount and column" }),
    `${COMMITMENT} It does not apply to spot nodes.`,
  ),
});

export const poolProcurement = z.strictObject({
  ...common,
  purchasePrice: optional(
    amount,
    "The price of buying one machine. The rest of the pool's hourly `price` is its running cost.",
  ),
  runningCost: optional(
    amount,
    "The monthly cost of running one owned machine. With `purchasePrice`, it takes the place of the pool's `price`.",
  ),
  endOfLife: optional(
    z.union([month, z.record(month, wholeNumber(1))], {
      error: `${MONTH_EXPECTED}, or numbers of machines by month`,
    }),
    "The last month in which today's machines run, or how many of them end in each month, as in `{ 2027-06: 4, 2028-03: 8 }`. By default, they outlast the plan.",
  ),
  commitment: optional(
    z
      .strictObject({
        price: optional(positiveNumber(), "The hourly price of one committed machine."),
        discount,
        column,
        term,
        scope,
      })
      .refine((one) => hasOne(one.price, one.discount, one.column), {
        error: "expected one of price, discount and column",
      }),
    COMMITMENT,
  ),
});

function hasOne(...values: unknown[]): boolean {
  return values.filter((value) => value !== undefined).length === 1;
}

export type GeneralProcurement = z.infer<typeof generalProcurement>;
export type PoolProcurement = z.infer<typeof poolProcurement>;
