/** The schema of a node pool's `devices`. */
import { z } from "zod";
import { parseSemver } from "../../kube/devices/semver.ts";
import { optional } from "../fields.ts";
import { quantity, wholeNumber } from "../scalars.ts";

const VERSION_EXPECTED = "expected a semantic version such as 1.2.0";

const ATTRIBUTE_EXPECTED = "expected text, a whole number, true, false or {version: 1.2.0}";

const attribute = z.union(
  [
    z.string(),
    z.int(ATTRIBUTE_EXPECTED),
    z.boolean(),
    z.strictObject({
      version: z
        .string({ error: VERSION_EXPECTED })
        .refine((text) => parseSemver(text) !== undefined, { error: VERSION_EXPECTED })
        .describe("A semantic version."),
    }),
  ],
  { error: ATTRIBUTE_EXPECTED },
);

export const poolDevices = z.strictObject({
  driver: z
    .string()
    .regex(/^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/, { error: "expected a driver's name, such as gpu.example.com" })
    .describe(
      "The name of the DRA driver. Unless the manifests define it, a DeviceClass of the same name selects the driver's devices.",
    ),
  count: wholeNumber(1, 1024).describe("The number of such devices in each node."),
  attributes: optional(
    z.record(z.string(), attribute),
    "The attributes of each device. A name without a domain is in the driver's domain.",
    {},
  ),
  capacity: optional(z.record(z.string(), quantity), "The capacities of each device, such as `memory`.", {}),
});

export type PoolDevicesInput = z.infer<typeof poolDevices>;
