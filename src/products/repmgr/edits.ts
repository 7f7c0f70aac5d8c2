/** repmgr leaves the mode of the replication to PostgreSQL. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";
import { synchronousStandbys } from "../postgresql/edits.ts";

export const EDITS: ProductEdits = { profiles: { repmgr: { replication: synchronousStandbys } } };
