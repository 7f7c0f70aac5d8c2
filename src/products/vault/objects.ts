import type { Field } from "../../kube/read/field.ts";
import type { ProductObjects } from "../../kube/read/products.ts";

/** The resources of the Vault Secrets Operator. */
export const OBJECTS: ProductObjects = {
  kinds: [{ group: "secrets.hashicorp.com", isHarmless: true }],
  createdSecrets: {
    VaultStaticSecret: destinationOf,
    VaultDynamicSecret: destinationOf,
    VaultPKISecret: destinationOf,
  },
};

function destinationOf(resource: Field): string[] {
  const { value } = resource.in("spec", "destination", "name");
  return [typeof value === "string" || typeof value === "number" ? String(value) : ""];
}
