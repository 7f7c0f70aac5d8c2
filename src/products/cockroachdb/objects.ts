import type { ProductObjects } from "../../kube/read/products.ts";
import { COCKROACHDB_CLUSTER } from "./operator.ts";

export const OBJECTS: ProductObjects = { operators: [COCKROACHDB_CLUSTER] };
