/** repmgr leaves the mode of the replication to PostgreSQL. */
import type { ProductEdits } from "../../remedies/fixes/stores/product-edits.ts";
import { synchronousStandbys } from "../postgresql/edits.ts";

export const EDITS: ProductEdits = { profiles: { repmgr: { replication: synchronousStandbys } } };
