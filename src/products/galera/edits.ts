/** A single MySQL or MariaDB server is replicated with Galera, because MySQL's own replication has no automatic failover. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  replicatedForm: {
    image: /^(mysql|mariadb)\d*$/,
    port: 3306,
    precedence: 2,
    profile: "galera",
    text: "members of a Galera cluster",
    assumes: "its tables use InnoDB",
    cost: "Writes wait for all members.",
  },
};
